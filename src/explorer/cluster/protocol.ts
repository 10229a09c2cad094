/** The messages between the cluster view and its session. All of them are JSON. */
import type { Parameter, ParameterValue } from '../../model/data/parameters.ts';
import type { DisplayCell, DisplayHue } from '../../model/system/display.ts';
import type { ArmedTimer } from '../../simulator/interactive.ts';

export type ClusterApi = (request: ClusterRequest) => Promise<ClusterResponse>;

/** A request of the cluster view. Every response contains the frames around one step. */
export type ClusterRequest =
  /** Fetches frames without changing the session. Without a step or a time, it uses the session's current step. */
  | { readonly type: 'frames'; readonly step?: number; readonly atUs?: number }
  /** Makes the step the current one. With `from`, it stops at the first violation if that lies on the way. */
  | { readonly type: 'seek'; readonly step: number; readonly from?: number }
  /** Lets the simulator continue after the end of a recorded run. */
  | { readonly type: 'continue'; readonly step: number }
  /** Seeks, and adds the file of the whole run to the response. */
  | { readonly type: 'save'; readonly step: number }
  | {
      readonly type: 'act';
      readonly step: number;
      readonly atUs: number;
      readonly action: ClusterAction;
    }
  /** Starts a new run. Omitted parameters get the scenario's values, or their defaults. */
  | {
      readonly type: 'configure';
      readonly scenario: string | null;
      readonly seed: number | string;
      readonly parameters: Readonly<Record<string, ParameterValue>>;
    };

/** Directed links between nodes. */
export type Links = readonly (readonly [string, string])[];

export type ClusterAction =
  | { readonly type: 'crash' | 'restart'; readonly node: string }
  | { readonly type: 'cut' | 'heal'; readonly links: Links }
  | { readonly type: 'drop'; readonly message: string }
  | { readonly type: 'request'; readonly process: string };

export interface ClusterResponse {
  readonly setup: Setup;
  /** The requested step, and the time at which to show it. */
  readonly step: number;
  readonly atUs: number;
  /** Consecutive frames that include the step. */
  readonly frames: readonly Frame[];
  /** The messages that are in flight in any of these frames. */
  readonly messages: readonly Flight[];
  /** The links that carry messages, each from the node that sends first. */
  readonly links: Links;
  /** The last step of the session's path, and its time. */
  readonly last: { readonly step: number; readonly atUs: number };
  /** Set if no frame follows these: the recorded run has ended, or the simulator has failed or has no event left. */
  readonly end?: { readonly canContinue: boolean; readonly words: string };
  readonly file?: { readonly name: string; readonly text: string };
}

export interface Setup {
  readonly system: string;
  readonly scenario: string | null;
  readonly seed: number | string;
  /** Whether the page has chosen the sentences. Playback then hurries from one to the next. */
  readonly isNarrated: boolean;
  readonly scenarios: readonly { readonly name: string; readonly description: string }[];
  readonly parameters: readonly (Parameter & {
    readonly name: string;
    readonly value: ParameterValue;
  })[];
  readonly rules: readonly {
    readonly name: string;
    readonly description: string;
    readonly isEnabled: boolean;
  }[];
}

export interface Frame {
  readonly step: number;
  readonly atUs: number;
  /** Whether the step has a simulated time. Counterexample steps and manual steps get a time only for the animation. */
  readonly isTimed: boolean;
  /** The latest sentence on what has happened, and its step. Next and Previous skip the steps that have none. */
  readonly caption: { readonly step: number; readonly text: string };
  /** The caption of the latest crash, restart, partition or healing before it. */
  readonly lastFault: { readonly atUs: number; readonly text: string } | undefined;
  readonly nodes: readonly NodePanel[];
  readonly cuts: Links;
  readonly timers: readonly ArmedTimer[];
  readonly status: {
    readonly kind: 'unknown' | 'open' | 'settled' | 'blocked' | 'violated';
    readonly words: string;
  };
  /** Playback pauses here, because a property is violated for the first time. */
  readonly isBreakpoint: boolean;
}

export interface NodePanel {
  readonly id: string;
  /** Empty if the system declares no site for the node. */
  readonly site: string;
  readonly isUp: boolean;
  readonly state: string;
  readonly hue: DisplayHue;
  readonly badge: string;
  /** The node's processes. If the node is down, their last state before the crash. */
  readonly processes: readonly ProcessPanel[];
  /** The records on the node's disk, shown if the system defines no custom display. */
  readonly disk: readonly DisplayCell[];
  /** Whether the node has operations that the user can start, now or later. */
  readonly isClient: boolean;
  /** The requests that its processes can send now. */
  readonly requests: readonly { readonly process: string; readonly label: string }[];
}

export interface ProcessPanel {
  /** The process's name within its node; empty if it is the node's only process. */
  readonly name: string;
  readonly state: string;
  readonly hue: DisplayHue | undefined;
  readonly badge: string;
  readonly fields: readonly (readonly [string, string])[];
  readonly lists: readonly (readonly [string, readonly DisplayCell[]])[];
}

/** A message between two nodes. It is in flight from the step `sent` until before the step `ended`. */
export interface Flight {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly details: string;
  readonly sent: { readonly step: number; readonly atUs: number };
  /** When the message is delivered or dropped; undefined if it is still in flight after the last known step. */
  readonly ended: { readonly step: number; readonly atUs: number } | undefined;
  /** Whether the message is neither delivered nor dropped in the known steps. Its animation then stops midway. */
  readonly isStranded: boolean;
  readonly canDrop: boolean;
}
