/** Opaque states never repeat, so their system declares how long it may take once the faults have ended. */
import { definitionOf, type NodeDefinition } from '../../model/node/node.ts';
import type { Simulation } from '../events/simulation.ts';
import type { PendingEvent } from '../kernel/pending.ts';

/**
 * Returns a test, to be called after each event, of whether that time is over. A commit or a message that a fault has
 * delayed can outlast the fault, so the time counts from the last of those.
 */
export function settleDeadline(simulation: Simulation): () => boolean {
  const { execution } = simulation.instance.system;
  if (execution === undefined) return () => false;
  const latest = (isCounted: (event: PendingEvent) => boolean): number =>
    simulation
      .pendingEvents()
      .reduce(
        (last, event) => (isCounted(event) ? Math.max(last, event.at) : last),
        simulation.now,
      );
  let faultsEndAt = latest(({ kind }) => kind === 'fault');
  let deadline: number | undefined;
  const isOverdue = (): boolean => {
    faultsEndAt = Math.max(faultsEndAt, 1000 * (simulation.watch?.terminationsEndAtMs() ?? 0));
    if (simulation.now <= faultsEndAt || deadline === undefined)
      deadline =
        latest((event) => canBeDelayed(event, simulation)) + 1000 * execution.settleWithinMs;
    return simulation.now > deadline;
  };
  isOverdue();
  return isOverdue;
}

/** The timers that a program sets are its own choice, so they never extend the deadline. */
export function canBeDelayed(event: PendingEvent, { instance }: Simulation): boolean {
  if (event.kind !== 'timer') return event.kind !== 'ask';
  const { process } = definitionOf(instance.nodes[event.node] as NodeDefinition, event.process);
  return process.work?.includes(event.timer.delay) === true;
}
