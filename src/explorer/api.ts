/**
 * The interface between the page and a session. A server implements it over HTTP; a standalone page calls the session
 * directly.
 */
import type { ClusterApi } from './cluster/protocol.ts';
import type { SessionController } from './controller.ts';
import type { DrawnCharts } from './machine-charts.ts';
import type { TraceDocument } from './trace-document.ts';

/** The state that the page renders. */
export type PageState = ReturnType<SessionController['state']>;
export type ActionBody = Readonly<Record<string, unknown>>;
export type Diagram = 'diagram' | 'here' | 'there';

export interface ExplorerApi {
  state(): Promise<PageState>;
  /** Executes a page action. Rejects with an error whose `status` is 409 if `body.version` is out of date. */
  dispatch(name: string, body: ActionBody): Promise<PageState>;
  readonly cluster: ClusterApi;
  /** The progress of the search. */
  finding(): Promise<ReturnType<SessionController['finding']>>;
  /** The vertical position of each step in the diagram. */
  moments(): Promise<ReturnType<SessionController['moments']>>;
  /** The whole path as calls; null unless the system is a design. */
  calls(): Promise<TraceDocument | null>;
  charts(): Promise<DrawnCharts>;
  diagramUrl(diagram: Diagram, version: number): string;
  /** Extra operations that only a standalone page (one without a server) has. */
  readonly standalone?: Standalone;
}

export interface Standalone {
  /** The path so far, encoded for the fragment of a URL. */
  link(): Promise<string>;
  openLink(link: string): Promise<PageState>;
}
