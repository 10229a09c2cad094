/** A line of the user's code. */
export interface SourceLine {
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
}
