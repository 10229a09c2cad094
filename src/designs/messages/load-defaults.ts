/** The defaults of a design that have shaped a run under a workload. */
import { describeDistribution } from '../../model/data/distribution.ts';
import type { DefaultInEffect } from '../../model/system/caveats.ts';
import type { MeasuredRun } from '../../model/system/meter.ts';
import { defaultVisibilityMs } from '../components/queue.ts';
import { type Design, defaultResendAfter, type Parts } from '../design.ts';

/** A mean queue of this length adds noticeably to the response time. */
const minQueueLength = 0.05;

export interface ObservedDesign {
  readonly hasResends: boolean;
  /** The nodes that have lost their disk. */
  readonly wiped: ReadonlySet<string>;
  /** The services whose own timer has fired. */
  readonly expired: ReadonlySet<string>;
}

export function* defaultsOfDesign(
  { resendAfter }: Design,
  { services, hosts }: Parts,
  run: MeasuredRun,
  { hasResends, wiped, expired }: ObservedDesign,
): Generator<DefaultInEffect> {
  if (hasResends && resendAfter === defaultResendAfter)
    yield {
      option: 'resendAfter',
      text: `A call without a response is resent every ${describeDistribution(resendAfter)}`,
    };
  for (const [name, { component, state, hasDefaultVisibility }] of Object.entries(services)) {
    if (hasDefaultVisibility && expired.has(name))
      yield {
        option: 'visibilityMs',
        text: `The queue ${name} delivers a message again unless it is acknowledged within ${defaultVisibilityMs} ms`,
      };
    if (component !== 'cache' || !run.nodes[name]?.restarts) continue;
    if (!wiped.has(name))
      yield { option: 'loseDisk', text: `The cache ${name} has kept its entries in a crash` };
    else if (Object.keys((state as { entries: object }).entries).length > 0)
      yield {
        option: 'entries',
        text: `The cache ${name} has kept its initial entries in a crash; let the load fill it instead`,
      };
  }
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
