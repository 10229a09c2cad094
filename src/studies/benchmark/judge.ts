/** Evaluates the safety properties in the runs of a benchmark, so that each of them counts towards the verdict. */
import { isSafety } from '../../checker/config.ts';
import type { UserError } from '../../model/data/errors.ts';
import { memoize } from '../../model/data/memoize.ts';
import { withPathToState } from '../../model/data/state-error.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import { deadlineNamesOf, hasDeadline } from '../../model/system/deadlines.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { PropertyVerdict } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { View } from '../../model/system/view.ts';
import type { Timeline } from '../../simulator/kernel/timeline.ts';
import type { Run, RunOptions } from '../../simulator/options.ts';
import { simulate } from '../../simulator/run.ts';
import { createPropertyEvaluator } from '../../simulator/verdicts/property-evaluator.ts';
import { simulationOf } from '../protocols/shared-disks.ts';
import type { Observer } from '../run-until.ts';
import type { CellName, RunFindings } from './measurement.ts';

/** The deadline of an `eventually` would count the wait for the first request. */
const judgedPartOf = memoize(
  (instance: Instance): Instance => ({
    ...instance,
    properties: instance.properties.filter((one) => one.kind === 'leadsTo' || !hasDeadline(one)),
  }),
);

interface Watcher {
  readonly judge: Judge | undefined;
  /** Whether a violation in this run cannot come from repeating equal requests. */
  readonly isCertain: boolean;
  readonly timeline: Timeline;
  readonly observe: Observer<void>;
  readonly isDone: (atMs: number, view: () => View) => boolean;
}

/** Like `watch`, and gives the verdicts to the judge. A violation does not end the run. */
export function watchJudged(system: AnySystem, options: RunOptions, watcher: Watcher): View {
  const { judge, isCertain, timeline, observe, isDone } = watcher;
  const { simulation, verdicts } = withoutClockOrRandom(() => {
    const simulation = simulationOf(system, options, timeline, observe);
    const view = (): View => viewOf(simulation.instance, simulation.state);
    const clock = judge?.owesDeadlines ? simulation : undefined;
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
    return { simulation, verdicts: evaluator?.verdicts() ?? [] };
  });
  const { instance, state, now } = simulation;
  const rerun = (): Run => traced(system, options, now / 1000);
  judge?.add(verdicts, judgedPartOf(instance), isCertain, rerun);
  return viewOf(instance, state);
}

/** Repeats a run up to a time, with its trace and its properties. */
export function traced(system: AnySystem, options: RunOptions, untilMs: number): Run {
  const operations = (options.operations ?? []).filter(({ atMs = 0 }) => atMs <= untilMs);
  const horizonMs = untilMs + 0.001;
  return simulate(system, { ...options, operations, horizonMs, trace: true }, false);
}

/** Keeps the worst that the runs of a system have shown, and reports each run as progress. */
export class Judge {
  findings: RunFindings = {};
  /** Repeats the run of the violation with a trace. */
  rerun: (() => Run) | undefined;
  /** Whether a missed deadline is a violation in the current runs. */
  owesDeadlines = false;
  #figure: CellName = 'p50Ms';
  #task = '';
  #runs = 0;
  readonly #onProgress: (task: string) => void;

  constructor(onProgress: (task: string) => void) {
    this.#onProgress = onProgress;
  }

  /** The following runs belong to this figure. `task` names them in the progress. */
  begin(figure: CellName, task: string, { owesDeadlines = false } = {}): void {
    this.#figure = figure;
    this.#task = task;
    this.#runs = 0;
    this.owesDeadlines = owesDeadlines;
  }

  add(
    verdicts: readonly PropertyVerdict[],
    instance: Instance,
    isCertain: boolean,
    rerun: () => Run,
  ): void {
    const deadlines = this.owesDeadlines ? deadlineNamesOf(instance) : [];
    for (const { name: property, kind, verdict } of verdicts) {
      if (verdict === 'unknown' && kind === 'linearizable')
        this.findings = { undecided: property, ...this.findings };
      if (verdict !== 'violated' || !(isSafety(kind) || deadlines.includes(property))) continue;
      const known = this.findings.violation;
      if (known !== undefined && (known.isCertain || !isCertain)) continue;
      const violation = { property, figure: this.#figure, isCertain };
      this.findings = { ...this.findings, violation };
      this.rerun = rerun;
    }
    this.#onProgress(`${this.#task}, run ${++this.#runs}`);
  }
}

/** Whether the system's own code is at fault, rather than its fit to an experiment. */
export const isDefect = ({ code }: UserError): boolean =>
  ['user-code-failed', 'invalid-machine', 'not-plain-data'].includes(code);
