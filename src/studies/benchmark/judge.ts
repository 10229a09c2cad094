/** Evaluates the safety properties in the runs of a benchmark, so that each of them counts towards the verdict. */
import { isSafety } from '../../checker/config.ts';
import type { UserError } from '../../model/data/errors.ts';
import { memoize } from '../../model/data/memoize.ts';
import { withPathToState } from '../../model/data/state-error.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import { deadlineNamesOf, hasDeadline } from '../../model/system/deadlines.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { PropertyVerdict } from '../../model/system/property.ts';
import type { View } from '../../model/system/view.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import type { Run, RunOptions } from '../../simulator/options.ts';
import { createPropertyEvaluator } from '../../simulator/verdicts/property-evaluator.ts';
import { simulationOf } from '../protocols/shared-disks.ts';
import type { Observer } from '../run-until.ts';
import { type Testbed, traced } from './testbed.ts';

/** The deadline of an `eventually` would count the wait for the first request. */
const judgedPartOf = memoize(
  (instance: Instance): Instance => ({
    ...instance,
    properties: instance.properties.filter((one) => one.kind === 'leadsTo' || !hasDeadline(one)),
  }),
);

/** Like `watch`, and gives the verdicts to the testbed's judge. A violation does not end the run. */
export function watchJudged(
  testbed: Testbed,
  options: RunOptions,
  observe: Observer<void>,
  isDone: (atMs: number, view: () => View) => boolean,
  timeline = new Timeline(),
): View {
  const { system, judge, fired, owesDeadlines } = testbed;
  const timerEvents = new Set<string>();
  const observeTimers: Observer<void> = (effect, atMs) => {
    if (effect.type === 'arm') timerEvents.add(effect.timer.event.type);
    if (effect.type === 'step' && timerEvents.has(effect.event.type))
      fired?.add(nodeOfAddress(effect.process));
    observe(effect, atMs);
  };
  return withoutClockOrRandom(() => {
    const simulation = simulationOf(system, options, timeline, observeTimers);
    const view = (): View => viewOf(simulation.instance, simulation.state);
    const clock = owesDeadlines ? simulation : undefined;
    const evaluator = judge && createPropertyEvaluator(judgedPartOf(simulation.instance), clock);
    try {
      let isSafe = evaluator?.evaluateState(simulation.state);
      simulation.run(options.horizonMs ?? 0, (state) => {
        if (isSafe) isSafe = evaluator?.evaluateState(state);
        return !isDone(simulation.now / 1000, view);
      });
      evaluator?.confirm();
    } catch (error) {
      throw withPathToState(error, () => `this was at ${simulation.now / 1000} ms`);
    }
    if (evaluator)
      judge?.(evaluator.verdicts(), () => traced(testbed, options, simulation.now / 1000 + 0.001));
    return view();
  });
}

/** The worst that the runs of a system have shown. `TName` names the figure that a run belongs to. */
export class RunVerdicts<TName> {
  violation: { property: string; figure: TName; isCertain: boolean } | undefined;
  /** Repeats the run of the violation with a trace. */
  rerun: (() => Run) | undefined;
  /** A property whose check has exhausted its budget in some run. */
  undecided: string | undefined;

  /** The testbed whose runs are recorded here. */
  judging(testbed: Testbed, figure: TName): Testbed {
    const isCertain = testbed.isOnce || testbed.areRequestsDistinct === true;
    const deadlines = testbed.owesDeadlines ? deadlineNamesOf(judgedPartOf(testbed.instance)) : [];
    const judge = (verdicts: readonly PropertyVerdict[], rerun: () => Run): void => {
      for (const { name: property, kind, verdict } of verdicts) {
        if (verdict === 'unknown' && kind === 'linearizable') this.undecided ??= property;
        if (verdict !== 'violated' || !(isSafety(kind) || deadlines.includes(property))) continue;
        if (this.violation !== undefined && (this.violation.isCertain || !isCertain)) continue;
        this.violation = { property, figure, isCertain };
        this.rerun = rerun;
      }
    };
    return { ...testbed, judge };
  }
}

/** Whether the system's own code is at fault, rather than its fit to an experiment. */
export const isDefect = ({ code }: UserError): boolean =>
  ['user-code-failed', 'invalid-machine', 'not-plain-data'].includes(code);
