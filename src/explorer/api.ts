/**
 * The interface between the page and a session. A server implements it over HTTP; a standalone page calls the session
 * directly.
 */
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
  /** Handles a request of the cluster view, and rejects like `dispatch`. */
  cluster(body: ActionBody): Promise<ReturnType<SessionController['cluster']>>;
  /** The progress of the search. */
  finding(): Promise<ReturnType<SessionController['finding']>>;
  /** The vertical position of each step in the diagram. */
  moments(): Promise<ReturnType<SessionController['moments']>>;
  /** The whole path as calls; null unless the system is a design. */
  calls(): Promise<TraceDocument | null>;
  charts(): Promise<DrawnCharts>;
  diagramUrl(diagram: Diagram, version: number): string;
  /** Present if the run outlives the page, so that a reload needs no link to it. */
  readonly keepsRun?: true;
  /** Leaves the session for one with the run of `body.link`, at `body.step`. */
  openLink(body: ActionBody): Promise<void>;
}
