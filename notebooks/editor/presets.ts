/** The settings that an example brings. They apply to its code, and not to other code that is pasted in its place. */
import type { Example, Settings } from './protocol.ts';

export const defaultSettings: Settings = { set: '', scope: '', scenario: '', seed: '1' };

/** Any two designs share their imports and their short lines, such as closing brackets. */
const ownLinesOf = (source: string): readonly string[] =>
  source
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line.length >= 20 && !/^(import|export const system)\b/.test(line));

/** Whether the source is the example or an edit of it, which keeps at least a quarter of its lines. */
export function isEditOf(example: Example, source: string): boolean {
  const [original, current] = [ownLinesOf(example.source), new Set(ownLinesOf(source))];
  return 4 * original.filter((line) => current.has(line)).length >= original.length;
}

/**
 * Returns a function that gives the settings after a change of the code. Other code loses the example's presets, and
 * they return with the example's code. What the reader has typed stays.
 */
export function trackPresets(example: Example, initialSource: string) {
  const isPreset = (name: keyof Settings, value: string): boolean =>
    example.settings?.[name] === value ||
    (name === 'set' && (example.bugs ?? []).some(({ set }) => set === value));
  let suspended: Partial<Settings> | undefined = isEditOf(example, initialSource) ? undefined : {};
  return (source: string, values: Settings): Settings => {
    if (isEditOf(example, source) === (suspended === undefined)) return values;
    if (suspended === undefined) {
      suspended = filter(values, isPreset);
      return { ...defaultSettings, ...filter(values, (name, value) => !isPreset(name, value)) };
    }
    const typed = filter(values, (name, value) => value !== defaultSettings[name]);
    const restored = { ...defaultSettings, ...suspended, ...typed };
    suspended = undefined;
    return restored;
  };
}

const filter = (values: Settings, keeps: (name: keyof Settings, value: string) => boolean) =>
  Object.fromEntries(
    Object.entries(values).filter(([name, value]) => keeps(name as keyof Settings, value)),
  ) as Partial<Settings>;
