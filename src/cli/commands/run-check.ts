/** Runs a check for a command, with a progress line. Ctrl-C or running out of memory still gives a result. */
import {
  type CheckOptions,
  type CheckResult,
  instantiate,
  type Progress,
  scopeUnder,
} from '../../index.ts';
import { parameterValues } from '../../model/data/parameters.ts';
import { designBounds } from '../../model/system/scope.ts';
import {
  type CheckRequest,
  type CheckResponse,
  dividedSearchOf,
  executeCheck,
  threadsFor,
} from '../arguments/check-request.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { checkProgress } from '../output/check-progress.ts';
import { statusLine } from '../output/progress.ts';
import { stageSummary } from '../output/stages-output.ts';

/** Runs the check in this thread. `label` tells its progress from that of others. */
export async function runCheck(
  request: CheckRequest,
  subject: NamedSystem,
  json: boolean,
  io: Io,
  label = '',
): Promise<CheckResponse> {
  const line = statusLine(io, json);
  const startedAt = performance.now();
  const seconds = (): number => (performance.now() - startedAt) / 1000;
  const { parameters = {}, name } = subject.system;
  const statusOf = checkProgress(request.options, label, () =>
    parameterValues(parameters, request.options.parameters ?? {}, name),
  );
  const show = (progress: Progress): void => line.show(() => statusOf(progress, seconds()));
  try {
    const divided = dividedSearchOf(subject, request.options);
    if (divided !== undefined) {
      const { checkSchedules } = await import('./check-schedules.ts');
      return await checkSchedules(divided, request, subject, line, io);
    }
    return await supervised(request, subject, io, async (report) => {
      let isStopped = false;
      const unsubscribe = io.onInterrupt(() => {
        isStopped = true;
      });
      const shouldStop = (progress: Progress): boolean => {
        show(progress);
        report(progress);
        return isStopped || io.supervisor?.isInterrupted() === true;
      };
      return executeCheck(request, shouldStop, {
        subject,
        ...(io.hasThreads && {
          threads: threadsFor(request),
          onStage: (stage) => line.show(() => stageSummary(stage), true),
        }),
      }).finally(unsubscribe);
    });
  } finally {
    line.end();
  }
}

/** A search that has left only its progress has run out of memory. */
type Outcome = CheckResponse | { readonly progress: Progress; readonly seconds: number };

const recordIntervalMs = 200;

/** Runs the search and records how far it gets, unless an earlier worker has done so. */
async function supervised(
  request: CheckRequest,
  subject: NamedSystem,
  { supervisor }: Io,
  search: (report: (progress: Progress) => void) => Promise<CheckResponse>,
): Promise<CheckResponse> {
  if (supervisor === undefined) return search(() => {});
  // In a table, the time limit of a search depends on when it starts.
  const key = JSON.stringify({ ...request.options, maxSeconds: undefined });
  const earlier = supervisor.outcomes.get(key) as Outcome | undefined;
  if (earlier !== undefined) {
    if ('result' in earlier) return earlier;
    const result = outOfMemoryResult(request.options, subject, earlier.progress);
    return { verdict: result.verdict, result, seconds: earlier.seconds, stop: 'memory' };
  }
  const startedAt = performance.now();
  let recordedAt = Number.NEGATIVE_INFINITY;
  const report = (progress: Progress): void => {
    const now = performance.now();
    if (now - recordedAt < recordIntervalMs) return;
    recordedAt = now;
    supervisor.record(key, {
      progress,
      seconds: Math.round(now - startedAt) / 1000,
    } satisfies Outcome);
  };
  report({ distinct: 0, generated: 0, depth: 0, queued: 0 });
  const response = await search(report);
  supervisor.record(key, response);
  return response;
}

/** The result of a check that ran out of memory: its last counts, and no verdicts. */
function outOfMemoryResult(
  options: CheckOptions,
  { system }: NamedSystem,
  lastProgress: Progress,
): CheckResult {
  const isAbstract = system.kind === 'transition-system';
  const instance = isAbstract ? undefined : instantiate(system, options.parameters);
  const timing = instance && (options.timing ?? instance.timing);
  const bounds = Object.entries(options.scope ?? {}).filter(
    ([name]) => !designBounds.includes(name),
  );
  const properties = (system.properties ?? []) as readonly Pick<
    CheckResult['properties'][number],
    'name' | 'kind'
  >[];
  return {
    system: system.name,
    parameters: instance?.parameters ?? {},
    timing,
    scope: instance && timing && scopeUnder(timing, Object.fromEntries(bounds), instance).scope,
    verdict: 'unknown',
    complete: false,
    distinct: lastProgress.distinct,
    generated: lastProgress.generated,
    depth: lastProgress.depth,
    levels: [],
    outside: 0,
    bounds: [],
    merged: false,
    reduced: false,
    order: options.order ?? 'breadth-first',
    properties: properties.map(({ name, kind }) => ({
      name,
      kind,
      verdict: 'unknown',
      exercised: false,
    })),
    skipped: [],
    notAsked: [],
  };
}
