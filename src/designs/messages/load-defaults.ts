/** Watches a run of a design for the defaults that shape its figures. */

import { describeDistribution } from '../../model/data/distribution.ts';
import { formatDuration } from '../../model/data/format-duration.ts';
import { keyOfInstance } from '../../model/data/instance-names.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Envelope } from '../../model/node/node.ts';
import type { Decision } from '../../model/relation/decision.ts';
import type { DefaultInEffect } from '../../model/system/caveats.ts';
import type { MeasuredRun } from '../../model/system/meter.ts';
import type { TimeoutOptions } from '../../patterns/resilience/timeout.ts';
import { isTimeoutName } from '../components/database-connections.ts';
import { defaultVisibilityMs } from '../components/queue.ts';
import { type Design, defaultResendAfter, type Parts } from '../design.ts';
import { defaultTimeout, isDefaultTimeout } from './default-timeout.ts';

/** The timers of the client and of the orchestrators whose delay is `resendAfter`. */
const resendTimer = /\.(again|resend)\./;

/** A mean queue of this length adds noticeably to the response time. */
const minQueueLength = 0.05;

export class LoadDefaults {
  /** By receiving node. */
  readonly resends = new Map<string, number>();
  readonly #design: Design;
  readonly #parts: Parts;
  /** The nodes that have lost their disk, and the services on which a delivery or a transaction has timed out. */
  readonly #wiped = new Set<string>();
  readonly #expired = new Set<string>();
  #timeouts = 0;
  #hasCaughtUp = false;
  /** The timer that has fired in the current step. */
  #fired: 'resend' | 'timeout' | undefined;

  constructor(design: Design, parts: Parts) {
    this.#design = design;
    this.#parts = parts;
  }

  decided(decision: Decision): void {
    this.#fired = undefined;
    if (decision.type === 'loseDisk') this.#wiped.add(decision.node);
    if (decision.type === 'choose' && decision.event.type === 'CATCH_UP') this.#hasCaughtUp = true;
    if (decision.type !== 'fire') return;
    const address = decision.process.split('/');
    const [node = '', family, name = ''] = address;
    if (resendTimer.test(decision.timer)) this.#fired = 'resend';
    else if (isDefaultTimeout(this.#parts, decision.process)) {
      this.#fired = 'timeout';
      this.#timeouts++;
    } else if (
      family === 'timer' &&
      (this.#parts.services[node]?.component === 'queue' || isTimeoutName(keyOfInstance(name)))
    )
      this.#expired.add(node);
  }

  sent({ to, message: { type } }: Envelope): void {
    if (this.#fired !== 'resend' || (type !== 'call' && type !== 'start')) return;
    this.resends.set(nodeOfAddress(to), (this.resends.get(nodeOfAddress(to)) ?? 0) + 1);
  }

  /** The timeout of this step has only ended a worker's wait for work, which changes no figure. */
  endedIdleWait(): void {
    if (this.#fired === 'timeout') this.#timeouts--;
    this.#fired = undefined;
  }

  *inEffect(run: MeasuredRun): Generator<DefaultInEffect> {
    const { resendAfter } = this.#design;
    if (this.resends.size > 0 && resendAfter === defaultResendAfter)
      yield {
        option: 'resendAfter',
        text: `A call without a response is resent every ${describeDistribution(resendAfter)}`,
      };
    if (this.#timeouts > 0)
      yield {
        option: 'timeout',
        text: `A call without a timeout policy fails after ${describeDistribution((defaultTimeout.options as TimeoutOptions).after)}, and leaves the queue of its service`,
      };
    if (this.#hasCaughtUp)
      yield {
        option: 'executions',
        text: 'The executions of workflows that the load has not requested start after a minute',
      };
    yield* this.#ofComponents(run);
    const { services, hosts } = this.#parts;
    for (const [name, { load, backlog }] of Object.entries(run.services ?? {})) {
      const options =
        services[name]?.options ?? hosts.find((host) => host.name === name)?.handler?.capacity;
      // The queue length of a message queue includes its messages.
      const isQueueing = backlog
        ? (load?.utilisation ?? 0) >= 0.5
        : (load?.meanQueueLength ?? 0) >= minQueueLength;
      if (isQueueing && options?.concurrency === undefined)
        yield { option: 'concurrency', text: `The service ${name} serves one request at a time` };
    }
  }

  *#ofComponents({ nodes }: MeasuredRun): Generator<DefaultInEffect> {
    for (const [name, service] of Object.entries(this.#parts.services)) {
      const { component, state, hasDefaultVisibility, defaultTransactionTimeoutMs } = service;
      if (hasDefaultVisibility && this.#expired.has(name))
        yield {
          option: 'visibilityMs',
          text: `The queue ${name} delivers a message again unless it is acknowledged within ${defaultVisibilityMs} ms`,
        };
      if (defaultTransactionTimeoutMs !== undefined && this.#expired.has(name))
        yield {
          option: 'transactionTimeoutMs',
          text: `A transaction of ${name} times out after ${formatDuration(defaultTransactionTimeoutMs)}`,
        };
      if (component !== 'cache' || !nodes[name]?.restarts) continue;
      if (!this.#wiped.has(name))
        yield { option: 'loseDisk', text: `The cache ${name} has kept its entries in a crash` };
      else if (Object.keys((state as { entries: object }).entries).length > 0)
        yield {
          option: 'entries',
          text: `The cache ${name} has kept its initial entries in a crash; fill it in a job instead`,
        };
    }
  }
}
