/** Findings on latency, failover, elections and livelock. */

import { joinWithAnd } from '../../model/data/join-with-and.ts';
import type { Estimate } from '../../statistics/estimate.ts';
import type { ComparisonData } from '../comparison.ts';
import { withInterval } from '../interval-text.ts';
import { failureDurationMs } from '../latency/measure-outage.ts';
import { deployedProtocols, regionPlacements } from '../latency/measure-regions.ts';
import { messageMs, proposalMs } from '../paxos/duels.ts';
import { sampleText } from '../study.ts';
import { type Contrast, contrast, type Finding, intervalsText } from './finding.ts';

const ms = (value: number): string => `${value.toFixed(0)} ms`;

/** The finding on what the placement of a majority does to Raft, and to a coordinator that Raft replicates. */
export function quorumFinding({ latency, seed }: ComparisonData): Finding | undefined {
  const armsIn = (placement: readonly string[]) =>
    deployedProtocols.flatMap((protocol) => {
      const regions = placement.join(', ');
      const row = latency?.regions.find(
        (other) => other.protocol === protocol && other.regions.join(', ') === regions,
      );
      if (row === undefined) return [];
      const text = withInterval(row.p50Ms.value, row.p50Ms, 'ms');
      return [{ configuration: { protocol, regions }, interval: row.p50Ms, text, row }];
    });
  const [raft, commit, replicated] = armsIn(regionPlacements.far);
  const [nearRaft, , nearReplicated] = armsIn(regionPlacements.near);
  if (!raft || !commit || !replicated || !nearRaft || !nearReplicated) return undefined;
  const contrasts = [
    contrast('protocol', replicated, commit),
    contrast('regions', raft, nearRaft),
    contrast('regions', replicated, nearReplicated),
  ];
  if (!contrasts.every((difference): difference is Contrast => difference?.sign === 'less'))
    return undefined;
  return {
    id: 'quorum',
    title: 'Across regions, a majority is fast only if it is near the leader',
    says: `With one site each in ${joinWithAnd(regionPlacements.far)}, Raft took ${raft.text} and two-phase commit ${commit.text}. Two-phase commit over Raft pays for both, and took ${replicated.text}. With the second site in ${regionPlacements.near[1]}, next to the leader, Raft took ${nearRaft.text} and two-phase commit over Raft ${nearReplicated.text}, because it still needs the vote from Europe.`,
    basis: `Medians of n = ${raft.row.requests} requests each with 95 % confidence intervals, seed ${seed}; measured AWS latencies`,
    command: 'compare latency --quick',
    contrasts,
  };
}

export function outageFinding({ latency, seed }: ComparisonData): Finding | undefined {
  const [commit, raft] = ['Two-phase commit', 'Raft'].map((protocol) =>
    latency?.outages.find((row) => row.protocol === protocol && row.outage === 'crash'),
  );
  if (!commit || !raft?.electedMs) return undefined;
  const armOf = ({ protocol, outage, returnsMs }: typeof commit) => ({
    configuration: { protocol, outage },
    interval: returnsMs,
  });
  const difference = contrast('protocol', armOf(commit), armOf(raft));
  if (difference?.sign !== 'less') return undefined;
  const text = (time: Estimate): string => withInterval(time.mean, time, 'ms');
  return {
    id: 'outage',
    title: 'Raft replaces a crashed leader; two-phase commit waits for its coordinator',
    says: `The leader was down for ${ms(failureDurationMs)}. Raft had a new one after ${text(raft.electedMs)}; clients were served again after ${text(raft.returnsMs)}, when their own retry timer fired. With two-phase commit, the rows of the transaction stayed locked for ${text(commit.returnsMs)}. This is why databases replicate the coordinator with consensus.`,
    basis: `Means with 95 % confidence intervals, ${sampleText(raft.returnsMs.n, seed)}; election timeouts of 150 to 300 ms, client retries after 300 ms`,
    command: 'compare latency --quick',
    contrasts: [difference],
  };
}

export function electionFinding({ elections, seed }: ComparisonData): Finding | undefined {
  const armOf = (id: string) => {
    const series = elections?.figure16.find((row) => row.id === id);
    const median = series?.rows.find(({ name }) => name === 'p50');
    if (series === undefined || median === undefined) return undefined;
    const [minTimeoutMs = 0, maxTimeoutMs = 0] = id.split('-').map(Number);
    return {
      configuration: { minTimeoutMs, maxTimeoutMs },
      interval: { low: median.lowMs, high: median.highMs },
      text: `${ms(median.foundMs)} with timeouts of ${minTimeoutMs} to ${maxTimeoutMs} ms`,
      runs: series.runs,
    };
  };
  const [narrow, wide] = [armOf('150-155'), armOf('150-200')];
  const difference = narrow && wide && contrast('maxTimeoutMs', narrow, wide);
  if (!narrow || !wide || difference?.sign !== 'less') return undefined;
  return {
    id: 'elections',
    title: 'Raft needs randomized timeouts to avoid split votes',
    says: `The leader of five servers crashed. The median time without a leader was ${narrow.text}, and ${wide.text}. Servers that time out together each vote for themselves.`,
    basis: `${sampleText(narrow.runs, seed)}; message and disk delays are fitted to the Raft paper. ${intervalsText([narrow.interval, wide.interval], 'ms')}`,
    command: 'compare raft --quick',
    contrasts: [difference],
  };
}

export function duelFinding({ duels, seed }: ComparisonData): Finding | undefined {
  const armOf = (backOff: string) => {
    const row = duels?.duels.find(
      (candidate) => candidate.backOff === backOff && candidate.proposers === 2,
    );
    const last = row?.undecided.at(-1);
    if (row === undefined || last === undefined) return undefined;
    const configuration = { proposers: row.proposers, backOff, afterMs: last.afterMs };
    return { configuration, interval: last.found };
  };
  const [none, random] = [armOf('none'), armOf('random')];
  const difference = none && random && contrast('backOff', none, random);
  if (!none || !random || difference?.sign !== 'less') return undefined;
  const count = ({ interval }: typeof none): string => `${interval.count} of ${interval.of} runs`;
  return {
    id: 'livelock',
    title: 'Paxos proposers can livelock; randomized backoff ends it',
    says: `Two proposers competed in a network that is made to provoke this: Accept messages take ${ms(proposalMs)} and all others ${ms(messageMs)}. After ${ms(none.configuration.afterMs)}, nothing was chosen in ${count(none)} with immediate retries, and in ${count(random)} with randomized backoff.`,
    basis: `${sampleText(none.interval.of, seed)}. ${intervalsText([none.interval, random.interval], '%', 100)}`,
    command: 'compare paxos --quick',
    contrasts: [difference],
  };
}

/** The finding on the Raft model against etcd. It compares no configurations, so it needs no significant difference. */
export function validationFinding({ validation, seed }: ComparisonData): Finding | undefined {
  if (validation === undefined) return undefined;
  const { rows, etcdVersion } = validation;
  const worst = (key: 'p50Ms' | 'p90Ms'): string => {
    const errors = rows.map(({ measured, ticks }) => Math.abs(ticks[key] / measured[key] - 1));
    return `${Math.ceil(100 * Math.max(...errors))} %`;
  };
  const kills = rows.reduce((sum, { measured }) => sum + measured.n, 0);
  const rejected = rows.filter(({ ticks: { ks } }) => ks.distance > ks.critical).length;
  return {
    id: 'etcd',
    title: `The Raft model predicts the median failover of real etcd within ${worst('p50Ms')}`,
    says: `The leader of real etcd clusters was killed ${kills} times, in ${rows.length} configurations. With etcd’s tick-based timers and no fitted number, the model’s median was within ${worst('p50Ms')} of the measured one, and its p90 within ${worst('p90Ms')}. A Kolmogorov-Smirnov test finds no difference in ${rows.length - rejected} of the configurations.`,
    basis: `Recorded with etcd ${etcdVersion} on one machine; the model has ${sampleText(rows[0]?.ticks.n ?? 0, seed)}`,
    command: 'compare etcd --quick',
    contrasts: [],
  };
}
