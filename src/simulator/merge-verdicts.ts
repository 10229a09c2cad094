/** Combines the verdicts of each property over many runs. */
import type { PropertyVerdict } from '../model/system/property.ts';

export interface MergedVerdicts {
  readonly add: (properties: readonly PropertyVerdict[]) => void;
  /**
   * In declaration order, without the properties that no run evaluated. If some requested runs are missing, `holds`
   * becomes `unknown`.
   */
  readonly verdicts: (isComplete?: boolean) => readonly PropertyVerdict[];
}

/** A property is violated if any run violates it. A `reachable` property holds if any run reaches it. */
export function mergeVerdicts(properties: readonly { readonly name: string }[]): MergedVerdicts {
  const merged = new Map<string, PropertyVerdict>();
  return {
    add(verdicts) {
      for (const next of verdicts) {
        const before = merged.get(next.name);
        if (before === undefined) {
          merged.set(next.name, next);
          continue;
        }
        const pair = [before.verdict, next.verdict];
        const dominant = next.kind === 'reachable' ? 'holds' : 'unknown';
        const verdict = pair.includes('violated')
          ? 'violated'
          : pair.includes(dominant)
            ? dominant
            : next.verdict;
        const exercised = before.exercised || next.exercised;
        merged.set(next.name, { ...next, verdict, exercised });
      }
    },
    verdicts: (isComplete = true) =>
      properties.flatMap(({ name }) => {
        const found = merged.get(name);
        if (found === undefined) return [];
        const isOpen = !isComplete && found.verdict === 'holds' && found.kind !== 'reachable';
        return [isOpen ? { ...found, verdict: 'unknown' } : found];
      }),
  };
}
