/** Runs a check for a command, with a progress line. Ctrl-C or running out of memory still gives a result. */
import {
  type CheckOptions,
  type CheckResult,
  instantiate,
  type Progress,
  scopeUnder,
} from '../../index.ts';
import { stagesOf } from '../../model/system/stage.ts';
import { choosesBounds } from '../../verify/verify.ts';
import {
  type CheckRequest,
  type CheckResponse,
  dividedSearchOf,
  executeCheck,
} from '../arguments/check-request.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { formatCount, pluralize } from '../output/formatting.ts';
import { checkProgress, statusLine } from '../output/progress.ts';
import { stageSummary } from '../output/stages-output.ts';
import { checkIfSmall, checkInThread } from '../threads/check-thread.ts';

/** Runs a small check in this thread, and a larger one in a worker thread. `label` tells its progress from that of others. */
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
  const show = (progress: Progress): void =>
    line.show(() => checkProgress(progress, seconds(), request.options) + (label && `; ${label}`));
  try {
    const divided = dividedSearchOf(subject, request.options);
    if (divided !== undefined) {
      const { runTasks } = await import('../threads/search-pool.ts');
      const text = (): string => {
        const { stage, runs, queued } = divided.progress();
        return `${pluralize(runs, 'run')}, ${formatCount(queued)} queued, ${Math.round(seconds())} s: ${stage}`;
      };
      const stop = await runTasks(divided, request, () => line.show(text), io);
      const result = divided.result();
      const elapsed = Math.round(seconds() * 1000) / 1000;
      return { verdict: result.verdict, result, seconds: elapsed, ...(stop && { stop }) };
    }
    if (!io.hasThreads) return await checkInMainThread(request, show, io);
    // A check with `--save` starts in a worker thread: a check that outgrows this thread is aborted and restarted in a
    // worker, which must not happen to a checkpointed check.
    const { system } = subject;
    const isStaged =
      system.kind === 'system' && stagesOf(system).length > 0 && choosesBounds(request.options);
    const mayBeSmall = request.save === undefined && !isStaged;
    const quickResult = mayBeSmall ? await checkIfSmall(request, subject) : undefined;
    if (quickResult !== undefined) return quickResult;
    const response = await checkInThread(request, {
      progress: show,
      stage: (stage) => line.show(() => stageSummary(stage), true),
      onInterrupt: (stop) => io.onInterrupt(stop),
    });
    if (!('memorySpentAt' in response)) return response;
    const result = outOfMemoryResult(request.options, subject, response.memorySpentAt);
    return {
      verdict: result.verdict,
      result,
      seconds: Math.round(seconds() * 1000) / 1000,
      stop: 'memory',
    };
  } finally {
    line.end();
  }
}

async function checkInMainThread(
  request: CheckRequest,
  show: (progress: Progress) => void,
  io: Io,
): Promise<CheckResponse> {
  let isStopped = false;
  const unsubscribe = io.onInterrupt(() => {
    isStopped = true;
  });
  try {
    return await executeCheck(request, (progress) => {
      show(progress);
      return isStopped;
    });
  } finally {
    unsubscribe();
  }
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
  const properties = (system.properties ?? []) as readonly Pick<
    CheckResult['properties'][number],
    'name' | 'kind'
  >[];
  return {
    system: system.name,
    parameters: instance?.parameters ?? {},
    timing,
    scope: instance && timing && scopeUnder(timing, options.scope ?? {}, instance).scope,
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
