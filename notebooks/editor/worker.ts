/**
 * The editor's worker. It runs one job, then serves the cluster view of that job's findings. A second worker outlines
 * the code while it is edited. The page never runs edited code.
 */
import { clusterHandler } from '../../src/explorer/cluster/handler.ts';
import type { Analysis } from './analyses.ts';
import { runJob } from './job.ts';
import { libraryNames, problemOf } from './module.ts';
import type { Request, RequestMessage, ResponseMessage } from './protocol.ts';

const progressIntervalMs = 200;
/** Progress is also reported from within a design's code, where the global clock is guarded. */
const now = performance.now.bind(performance);
const respond = (message: ResponseMessage): void => postMessage(message);

let analysis: Analysis | undefined;
const handlers = new Map<number, ReturnType<typeof clusterHandler>>();

function handlerOf(finding: number): ReturnType<typeof clusterHandler> {
  const system = analysis?.systems[finding];
  const { run: file, hasFailed = false } = analysis?.report.findings[finding] ?? {};
  if (system === undefined || file === undefined) throw new Error(`finding ${finding} has no run`);
  const handler = handlers.get(finding) ?? clusterHandler(system, { file, atEnd: hasFailed });
  handlers.set(finding, handler);
  return handler;
}

async function handle(id: number, request: Request): Promise<ResponseMessage> {
  if (request.kind === 'cluster')
    return { id, kind: 'result', value: handlerOf(request.finding)(request.request) };
  if (request.kind === 'names') return { id, kind: 'result', value: await libraryNames() };
  if (request.kind === 'outline') {
    const { outlineOf } = await import('./outline.ts');
    return outlineOf(request.source, request.set).then(
      (value) => ({ id, kind: 'result', value }),
      (error) => ({ id, kind: 'error', problem: problemOf(error, request.source) }),
    );
  }
  let reportedAt = Number.NEGATIVE_INFINITY;
  const outcome = await runJob(request.job, (text) => {
    if (now() - reportedAt < progressIntervalMs) return;
    reportedAt = now();
    respond({ id, kind: 'progress', text: text() });
  });
  if (!('report' in outcome)) return { id, kind: 'error', problem: outcome };
  analysis = outcome;
  return { id, kind: 'result', value: outcome.report };
}

export function serveEditor(): void {
  // Keep more stack frames, since the user's code is often below more than ten frames of XState.
  Error.stackTraceLimit = 100;
  addEventListener('message', async ({ data: { id, request } }: MessageEvent<RequestMessage>) => {
    try {
      respond(await handle(id, request));
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      respond({ id, kind: 'error', problem: { message } });
    }
  });
}
