/**
 * A stage: reduced bounds within which a system can be checked exhaustively when its default configuration is too
 * large.
 */
import type { Timing } from './property.ts';
import type { View } from './view.ts';

export interface Stage {
  /** A human-readable description of the bounds. */
  readonly description: string;
  readonly parameters?: Readonly<Record<string, string | number | boolean>>;
  readonly scope?: Readonly<Record<string, number | boolean>>;
  readonly timing?: Timing;
  readonly safetyOnly?: boolean;
  /**
   * Properties to skip, either because they do not apply or because they read messages, which prevents the state-space
   * reduction that `safetyOnly` permits.
   */
  readonly skip?: readonly string[];
  /** Milestones that some execution must reach, so that the bounds are not vacuous. */
  readonly reaches?: Readonly<Record<string, (view: View) => boolean>>;
}
