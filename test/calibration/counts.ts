/** The published counts, as data: state-counts.json and more-counts.json. */
import { readFileSync } from 'node:fs';

export interface PublishedCounts {
  readonly id: string;
  readonly source: string;
  readonly configuration: string;
  readonly distinct: number;
  /** The number of generated states; null if it is not pinned. */
  readonly generated: number | null;
  readonly depth: number | null;
  readonly statesPerLevel?: readonly number[];
  readonly closedForm?: {
    readonly distinct: string;
    readonly generated: string;
    readonly depth: string;
  };
}

/** The counts of the same model with other rules or another size. */
export interface AdditionalCounts
  extends Pick<PublishedCounts, 'id' | 'distinct' | 'generated' | 'depth'> {
  readonly sameAs: string;
  readonly differences: string;
}

function readJson(name: string): unknown {
  return JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8'));
}

export const published = readJson('state-counts.json') as readonly PublishedCounts[];

export const additional = (
  readJson('more-counts.json') as { readonly rows: readonly AdditionalCounts[] }
).rows;

/** The row with the given ID. Throws if there is none. */
export function rowOf<R extends { readonly id: string }>(rows: readonly R[], id: string): R {
  const row = rows.find((candidate) => candidate.id === id);
  if (row === undefined) throw new Error(`the calibration data have no row ${id}`);
  return row;
}
