/** The servers, clients and time scales of a system, from its declarations and from a run without faults. */
import { memoize } from '../../model/data/memoize.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { ArmedTimer } from '../aiming/rehearsal.ts';
import { type PreparedSystem, prepareSystem } from '../prepared.ts';
import { declaredDelaysMs, highQuantileMs } from './declared-timers.ts';
import { clientsAmong, isCaller } from './roles.ts';
import { longTimersOf, type TimeScale, timeScalesOf } from './time-scales.ts';
import { idleEventsPerMs, runWithoutFaults, timersWhenSlow } from './trial-runs.ts';

/** A node that is neither a server nor a client coordinates: it makes requests, and does a part of their work. */
export interface Topology {
  readonly servers: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** The timers that a run without faults arms, each with its first length. */
  readonly timers: readonly ArmedTimer[];
  /** The longest first. */
  readonly timeScales: readonly TimeScale[];
  readonly longTimers: ReturnType<typeof longTimersOf>;
}

/** A generated workload may leave a client without operations, so the declared ones count. */
export const topologyOf = memoize(
  ({ system, parameters }: Instance): Topology => describe(prepareSystem(system, parameters)),
);

/** The recovery time after generated faults: twenty timeouts, or as few as two of a scale that is costly to wait for. */
export const recoveryMs = (instance: Instance): number =>
  Math.max(
    ...topologyOf(instance).timeScales.map(({ timeoutMs, weight }) =>
      Math.round(Math.max(2, 20 * weight) * timeoutMs),
    ),
  );

/** Only the clients and the timers need a run, which waits until one of them is read. */
const describe = memoize((prepared: PreparedSystem): Topology => {
  const { instance } = prepared;
  const callers = new Set(
    instance.nodes.filter((node) => isCaller(instance, node)).map(({ id }) => id),
  );
  let observed: Omit<Topology, 'servers'> | undefined;
  return {
    servers: instance.nodes.map(({ id }) => id).filter((id) => !callers.has(id)),
    get clients() {
      observed ??= observe(prepared, callers);
      return observed.clients;
    },
    get timers() {
      observed ??= observe(prepared, callers);
      return observed.timers;
    },
    get timeScales() {
      observed ??= observe(prepared, callers);
      return observed.timeScales;
    },
    get longTimers() {
      observed ??= observe(prepared, callers);
      return observed.longTimers;
    },
  };
});

function observe(
  prepared: PreparedSystem,
  callers: ReadonlySet<NodeId>,
): Omit<Topology, 'servers'> {
  const { instance } = prepared;
  // Runs of real services are slow, and their fuzzer surveys their timers itself.
  const isModel = instance.system.execution === undefined;
  const { events, timers } = isModel ? runWithoutFaults(prepared) : { events: [], timers: [] };
  const delays = new Set(timers.map(({ length }) => length));
  const knownMs = [...declaredDelaysMs(instance), ...[...delays].map(highQuantileMs)].filter(
    (ms) => Number.isFinite(ms) && ms > 0,
  );
  const isProtocol = instance.system.search === undefined;
  // A timer that follows a missed deadline, and whose length only a step computes, is in neither list.
  const beyondMs = 2 * Math.max(100, ...knownMs);
  const laterMs = isProtocol ? timersWhenSlow(prepared, beyondMs) : [];
  const timersMs = [...knownMs, ...laterMs.filter((ms) => Number.isFinite(ms) && ms > beyondMs)];
  let rate = isModel ? undefined : 0;
  const eventsPerMs = (horizonMs: number) => (rate ??= idleEventsPerMs(prepared, horizonMs));
  return {
    clients: clientsAmong(instance, { events, callers }),
    timers: timers.filter(
      (timer) =>
        timer === timers.find(({ node, name }) => node === timer.node && name === timer.name),
    ),
    timeScales: timeScalesOf(timersMs, eventsPerMs),
    // The steps of a design are too slow for the runs of costly timers.
    longTimers: { ...longTimersOf(timersMs, eventsPerMs), ...(!isProtocol && { costlyMs: [] }) },
  };
}
