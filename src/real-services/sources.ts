/** Chooses, among the user's frames of a write, the line that says most about it. */
import type { SourceLine } from '../model/data/source-line.ts';

interface Write {
  readonly data: string;
  readonly label: string;
  readonly frames?: readonly SourceLine[];
}

const keyOf = ({ file, line }: SourceLine): string => `${file}:${line}`;

/** A statement without its parameters, or else the label. */
const kindOf = ({ data, label }: Write): string =>
  (label.startsWith('SQL') && /^(?:Q.{4}|P.{4}[^\0]*\0)([^\0]*)/s.exec(data)?.[1]) || label;

/** For each write its innermost frame that is no wrapper. A wrapper, such as `query(text)`, sends other things for each caller. */
export function sourcesOf(writes: readonly Write[]): (SourceLine | undefined)[] {
  const kindsByCaller = new Map<string, Map<string, Set<string>>>();
  for (const write of writes) {
    const keys = (write.frames ?? []).map(keyOf);
    for (const [depth, key] of keys.slice(0, -1).entries()) {
      const callers = kindsByCaller.get(key) ?? new Map<string, Set<string>>();
      const caller = keys.slice(depth + 1).join();
      callers.set(caller, (callers.get(caller) ?? new Set<string>()).add(kindOf(write)));
      kindsByCaller.set(key, callers);
    }
  }
  const wrappers = new Set(
    [...kindsByCaller].flatMap(([key, callers]) => (hasDisjoint([...callers.values()]) ? key : [])),
  );
  return writes.map(
    ({ frames = [] }) => frames.find((frame) => !wrappers.has(keyOf(frame))) ?? frames.at(-1),
  );
}

const hasDisjoint = (sets: readonly ReadonlySet<string>[]): boolean =>
  sets.some((one) => sets.some((other) => ![...one].some((kind) => other.has(kind))));
