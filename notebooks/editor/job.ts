/** One job of the editor: load the module, analyse it, and locate any error in the source. */
import { type Analysis, analyse, type OnProgress } from './analyses.ts';
import { loadModule, problemOf } from './module.ts';
import type { Job, Problem } from './protocol.ts';

export async function runJob(job: Job, progress: OnProgress): Promise<Analysis | Problem> {
  progress(() => 'Running …');
  try {
    const analysis = await analyse(job, await loadModule(job.source), progress);
    if (analysis.thrown === undefined) return analysis;
    const problem = await locate(job, analysis.thrown, progress);
    return { ...analysis, report: { ...analysis.report, problem } };
  } catch (error) {
    const problem = problemOf(error, job.source);
    return problem.line === undefined ? locate(job, problem.message, progress) : problem;
  }
}

/**
 * Repeats the job with instrumented code, to find the line of the exception that `message` quotes. Verdicts never come
 * from instrumented code, because instrumentation changes the function source that the model's validation reads.
 */
async function locate(job: Job, message: string, progress: OnProgress): Promise<Problem> {
  let line: number | undefined;
  const onThrow = (problem: Problem): void => {
    if (problem.message !== '' && message.includes(problem.message.slice(0, 40)))
      line ??= problem.line;
  };
  try {
    await analyse(job, await loadModule(job.source, onThrow), progress);
  } catch {
    // The job fails again, as expected.
  }
  return line === undefined ? { message } : { message, line };
}
