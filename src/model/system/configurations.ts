/** The default parameters of a variant, which may depend on the parameters that the caller gives. */
import type { AnySystem } from './system.ts';

type Parameters = Readonly<Record<string, unknown>>;

/**
 * The parameters of each default configuration, with the given ones filled in. There is at least one: the first is
 * what `run` and `check` use, and the `check` command searches the others too.
 */
export function configurationsOf(
  { variations }: Pick<AnySystem, 'variations'>,
  given: Parameters,
): readonly Parameters[] {
  // From the last variation to the first, because each one overrides those that it is based on.
  return variations.reduceRight<readonly Parameters[]>(
    (chosen, { parameters, configurations }) =>
      chosen.flatMap((overrides) =>
        (configurations?.(overrides) ?? [{}]).map((one) => ({
          ...parameters,
          ...one,
          ...overrides,
        })),
      ),
    [given],
  );
}
