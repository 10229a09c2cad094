/**
 * What a monitor would see of a run: at each scrape interval it reads the counters of every node. Nothing of the run
 * changes. A node that is down or paused is not read, and a crash sets its counters back to zero.
 */

import type { NodeId } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { RunListener } from '../../simulator/options.ts';
import { validateWatchOptions } from '../known-options.ts';
import { type Labels, metricName, type SeriesStore } from '../series.ts';
import { addScrape, type Metric } from './add-scrape.ts';
import { defaultBuckets, meaningOf, requestEnded, targetLabels } from './counted-marks.ts';

export interface ScrapeOptions {
  /** The time between two scrapes. Default 15 seconds. */
  readonly everyMs?: number;
  /** Upper bounds of the buckets of response times, in seconds. */
  readonly buckets?: readonly number[];
}

interface Counter extends Metric {
  value: number;
}

interface Target {
  readonly labels: Labels;
  isUp: boolean;
  readonly counters: Map<string, Counter>;
  /** Open requests by their calls, with the time at which they began. */
  readonly open: Map<string, number>;
  /** The labels of the last scrape. */
  written: readonly Labels[];
}

export class Scraper implements RunListener {
  readonly #store: SeriesStore;
  readonly #everyUs: number;
  readonly #buckets: readonly number[];
  readonly #targets = new Map<NodeId, Target>();
  #nextUs: number;

  constructor(nodes: readonly NodeId[], store: SeriesStore, options: ScrapeOptions = {}) {
    validateWatchOptions('Scraper', options);
    const { everyMs = 15_000, buckets = defaultBuckets } = options;
    this.#store = store;
    this.#everyUs = everyMs * 1000;
    this.#nextUs = 0;
    this.#buckets = buckets;
    for (const node of nodes)
      this.#targets.set(node, {
        ...{ labels: targetLabels(node), isUp: true, counters: new Map(), open: new Map() },
        written: [],
      });
  }

  readonly effect = (effect: Executed, node: NodeId, atUs: number): void => {
    this.scrapeUntil(atUs);
    const target = this.#targets.get(node);
    if (target === undefined) return;
    if (effect.type === 'send')
      this.#count(target, 'messages_sent_total', { type: effect.envelope.message.type });
    if (effect.type !== 'mark') return;
    const meaning = meaningOf(effect);
    if (meaning.type === 'counts') this.#count(target, meaning.metric, {});
    else if (meaning.type === 'begins') {
      // An operation that is started again is the same request.
      if (!target.open.has(meaning.call)) target.open.set(meaning.call, atUs);
    } else {
      const since = target.open.get(meaning.call);
      if (since === undefined) return;
      target.open.delete(meaning.call);
      const seconds = (atUs - since) / 1e6;
      for (const { metric, labels, by } of requestEnded(meaning.code, seconds, this.#buckets))
        this.#count(target, metric, labels, by);
    }
  };

  readonly crashed = (node: NodeId, atUs: number): void => {
    this.scrapeUntil(atUs);
    const target = this.#targets.get(node);
    target?.open.clear();
    target?.counters.clear();
  };

  readonly isUp = (node: NodeId, isUp: boolean, atUs: number): void => {
    this.scrapeUntil(atUs);
    const target = this.#targets.get(node);
    if (target !== undefined) target.isUp = isUp;
  };

  /** Makes the scrapes that are due before this time. To be called once more at the end of the run. */
  scrapeUntil(atUs: number): void {
    while (this.#nextUs < atUs) {
      this.#scrape(this.#nextUs / 1000);
      this.#nextUs += this.#everyUs;
    }
  }

  #scrape(atMs: number): void {
    for (const target of this.#targets.values()) {
      const { labels, isUp, counters, open, written } = target;
      const inFlight = {
        ...{ labels: { ...labels, [metricName]: 'requests_in_flight' }, value: open.size },
      };
      const metrics = isUp ? [inFlight, ...counters.values()] : undefined;
      target.written = addScrape(this.#store, atMs, labels, metrics, written);
    }
  }

  #count(target: Target, name: string, own: Labels, by = 1): void {
    // Counted for each request: the labels are put together only for a counter that is not known yet.
    let key = name;
    for (const label in own) key += `\u0000${own[label]}`;
    const counter = target.counters.get(key);
    if (counter === undefined) {
      const labels = { ...target.labels, ...own, [metricName]: name };
      target.counters.set(key, { labels, value: by });
    } else counter.value += by;
  }
}
