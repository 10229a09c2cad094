/** The steps that still wait at the end of a run, because their machine did not take their event when it was last asked. */
import type { EventObject } from 'xstate';
import { definitionOf, eventOf, isNodeBlocked } from '../../model/node/node.ts';
import { declaredChoices } from '../../model/relation/choices.ts';
import { nextOperation } from '../../model/relation/node-step.ts';
import { distinctSteps, type WaitingStep } from '../../model/system/caveats.ts';
import type { Simulation } from '../events/simulation.ts';

/** The times after the end at which a guard is tried: from 1 ms to a year, each 2 % after the one before. */
const laterMs = Array.from({ length: 1221 }, (_, power) => 1.02 ** power);

/**
 * Operations and messages are due, so they wait whenever they cannot be taken. A choice is optional: it waits only if its
 * guard reads the clock, since a timed check takes it as soon as time makes that guard true.
 */
export function waitingStepsOf(
  { execution, driver }: Simulation,
  which: 'all' | 'enabled later' = 'all',
): readonly WaitingStep[] {
  const steps: WaitingStep[] = [];
  for (const schedule of execution.schedules) {
    const { definition, waiting, operating, choices, handling } = schedule;
    const node = execution.node(definition.index);
    if (isNodeBlocked(node) || execution.isPaused(schedule) || handling) continue;
    const now = execution.readingOf(definition.index);
    const arrivals = waiting.flatMap((event) => (event.kind === 'arrival' ? event.envelope : []));
    for (const running of node.running) {
      const { address, state } = running;
      const declared = definitionOf(definition, address);
      const { stepper, process } = declared;
      const note = (kind: WaitingStep['kind'], event: EventObject | undefined): void => {
        if (event === undefined) return;
        const readsClock = now !== undefined && stepper.readsNow(state, event, now);
        const isEnabledIn = (ms: number) => stepper.handles(state, event, (now as number) + ms);
        if (
          which === 'all'
            ? kind !== 'choice' || readsClock
            : readsClock && laterMs.some(isEnabledIn)
        )
          steps.push({ kind, type: event.type, process: declared.address, readsClock });
      };
      const position = definition.processes.indexOf(declared);
      if (position >= 0 && !operating.has(position))
        note('operation', driver?.first(address) ?? nextOperation(definition, node, position));
      if (process.clock)
        for (const { event, weight } of declaredChoices(process, running))
          if (weight !== 0 && !choices.covers(address, event)) note('choice', event);
      for (const envelope of arrivals)
        if (envelope.to === address) note('message', eventOf(definition, envelope));
    }
  }
  return distinctSteps(steps);
}
