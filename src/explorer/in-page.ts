/** The explorer as a standalone page, which holds the session itself and needs no server. */
import type { AnySystem, RunFile } from '../model/index.ts';
import type { ExplorerApi } from './api.ts';
import { withComparison } from './comparison.ts';
import { SessionController } from './controller.ts';
import type { DrawnCharts } from './machine-charts.ts';
import { handleSearches, isInWorker, pageSearcher } from './page-worker.ts';
import { openFile, openSession, type SessionOptions } from './session.ts';
import { atViolation, isLoadedRun } from './session-trace.ts';
import { type TraceDocument, traceDocument } from './trace-document.ts';

export interface InPageOptions extends SessionOptions {
  /** A run file to begin with. */
  readonly file?: RunFile;
  /** The calls of `file`, with the source lines that a bundled script no longer knows. */
  readonly calls?: TraceDocument | undefined;
  /** Another run, to compare with. */
  readonly other?: { readonly name: string; readonly file: RunFile } | undefined;
  /** The statecharts of the machines. */
  readonly charts?: DrawnCharts;
  /** False if the page's script cannot be started in a worker. */
  readonly canSearch?: boolean;
}

/** Creates the API of a standalone page. Inside the page's search worker, it handles searches and returns undefined. */
export function inPage(
  system: AnySystem,
  { file, calls, other, charts = {}, canSearch = true, ...options }: InPageOptions = {},
): ExplorerApi | undefined {
  if (isInWorker()) {
    handleSearches(system);
    return undefined;
  }
  const open = (runFile: RunFile | undefined) =>
    runFile === undefined
      ? openSession(system, options)
      : atViolation(openFile(system, runFile, options));
  let controller = new SessionController(
    other === undefined ? open(file) : withComparison(open(file), other.file, other.name),
    canSearch ? pageSearcher() : undefined,
    (trace, session) =>
      (isLoadedRun(session) && session.loaded?.file === file && calls) || traceDocument(trace),
  );
  return {
    state: async () => controller.state(),
    dispatch: async (name, body) => controller.dispatch(name, body),
    cluster: async (request) => controller.cluster(request),
    finding: async () => controller.finding(),
    moments: async () => controller.moments(),
    calls: async () => controller.calls(),
    charts: async () => charts,
    diagramUrl(diagram) {
      const svg =
        diagram === 'diagram' ? controller.diagram() : controller.comparisonDiagram(diagram);
      return dataUrl('image/svg+xml', svg);
    },
    async openLink(body) {
      const linked = await controller.ofLink(body);
      controller.end();
      controller = linked;
    },
  };
}

function dataUrl(type: string, content: string): string {
  return `data:${type};charset=utf-8,${encodeURIComponent(content)}`;
}
