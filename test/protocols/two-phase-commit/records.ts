/** The records that a traced run wrote, as the papers name them. */
import type { Run } from '../../../src/index.ts';

/** The records that matching processes wrote, in order, each with its durability, such as `forced commit`. */
export function records({ trace }: Run, namePattern: RegExp): string[] {
  return trace.flatMap(({ effects }) =>
    effects.flatMap((effect) =>
      effect.type === 'write' && namePattern.test(effect.process)
        ? [`${effect.durability} ${(effect.record as { readonly record: string }).record}`]
        : [],
    ),
  );
}

/** The record names from a paper, in the format of `records`. */
export const recordNames = (forced: readonly string[], unforced: readonly string[]): string[] => [
  ...forced.map((name) => `forced ${name}`),
  ...unforced.map((name) => `unforced ${name}`),
];
