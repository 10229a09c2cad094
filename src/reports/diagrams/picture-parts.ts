/** The parts of a space-time picture, as data without coordinates. */

export interface Row {
  readonly when: string;
  readonly kind: 'start' | 'moment' | 'repeated' | 'end';
  /** Virtual time, if the trace has times. */
  readonly atUs?: number | undefined;
  /** Text across all lanes: notes on collapsed rows, and how the run ended. */
  readonly banners: string[];
  readonly cells: readonly Cell[];
  /** The description of the row's events. */
  readonly sentences: readonly string[];
  /** The state of each node after this row. */
  readonly states: string[];
  /** The number of steps up to and including this row. */
  readonly decisions: number;
}

export interface Cell {
  /** The messages that arrive or are lost here. Their labels stand above the boxes. */
  readonly arrivals: Arrival[];
  readonly boxes: Box[];
}

export interface Arrival {
  readonly lines: readonly string[];
  readonly isLost: boolean;
  readonly senders: string[];
}

export interface Box {
  /**
   * `force`: a forced write starts. `conflict`: one of the conflicting decided values in a violating run. `cut`: links
   * are cut. `restart`: a node restarts, or links heal.
   */
  readonly kind:
    | 'message'
    | 'lost'
    | 'state'
    | 'note'
    | 'disk'
    | 'force'
    | 'crash'
    | 'cut'
    | 'restart'
    | 'conflict';
  readonly lines: readonly string[];
  /** For a state box: the process, and the state's full name. */
  readonly process?: string;
  readonly state?: string;
}

export interface Arrow {
  readonly from: { readonly lane: number; readonly row: number };
  readonly to: { readonly lane: number; readonly row: number };
  readonly end: 'delivered' | 'lost' | 'in flight';
  /** Identifies the message by its sender, receiver and content. */
  readonly key: string;
  /** Whether the same message from the same sender has already arrived in that row. */
  readonly isRepeat?: boolean;
}

/** A segment of a lane between two rows. */
export interface Segment {
  readonly lane: number;
  readonly fromRow: number;
  readonly toRow: number;
  readonly kind: 'state' | 'down' | 'writing' | 'timer';
  readonly state?: string | undefined;
  /** For a timer: its horizontal slot, so that concurrent timers are drawn side by side. */
  readonly slot?: number;
}

/** The rows during which links were cut. */
export interface CutRange {
  readonly fromRow: number;
  readonly toRow: number;
}

/**
 * The row of a `Moment` (the trace entries at one time), and whether its events are drawn. They are not drawn if the
 * row is collapsed.
 */
export interface Position {
  readonly row: number;
  readonly isShown: boolean;
}
