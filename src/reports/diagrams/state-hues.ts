/** Assigns a colour to each state of a space-time diagram. */
import { type Hue, hues } from '../page/palette.ts';
import type { Picture } from './picture.ts';

export type HueOf = (state: string | undefined) => Hue;

export function huesOf(
  { rows, hues: declared }: Picture,
  overrides: Readonly<Record<string, Hue>>,
): HueOf {
  const boxes = rows.flatMap(({ cells }) => cells.flatMap((cell) => cell.boxes));
  const states = boxes.flatMap(({ state }) => state ?? []);
  const pinned: Readonly<Record<string, Hue>> = { ...declared, ...overrides };
  const assigned = new Map<string, Hue>();
  // Red is reserved for faults and violations.
  const neutral = hues.filter((hue) => hue !== 'red');
  const unused = neutral.filter((hue) => !Object.values(pinned).includes(hue));
  const usable = unused.length > 0 ? unused : (['slate'] as const);
  let nextHueIndex = 0;
  const hueOf = (state: string): Hue => {
    // A nested state takes the colour of its innermost part that has one.
    const part = state.split('.').findLast((name) => pinned[name] !== undefined);
    const pinnedHue = pinned[state] ?? pinned[part ?? ''];
    const hue =
      pinnedHue ?? assigned.get(state) ?? usable[nextHueIndex++ % usable.length] ?? 'slate';
    assigned.set(state, hue);
    return hue;
  };
  for (const state of states) hueOf(state);
  return (state) => (state === undefined ? 'slate' : hueOf(state));
}
