/** The checker finds every planted bug of a protocol, and the correct protocol passes the same checks. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type AnySystem, check, type RunFile, replay, variant } from '../../src/index.ts';
import { story } from '../../src/reports/story/story.ts';
import { deepSampled, sampled } from '../sizes.ts';
import { misbehaviour } from './misbehaviour.ts';
import type { PlantedBug } from './planted-bug.ts';

const updateGolden = process.env.UPDATE_GOLDEN === '1';

/**
 * Declares the tests. The counterexample traces are stored as golden files in `folder`, so that changes can be reviewed
 * as a diff.
 */
export function describeFoundByChecker(
  system: AnySystem,
  bugs: readonly PlantedBug[],
  folder: string,
): void {
  describe(`the checker finds every planted bug of ${system.name}`, () => {
    it.each(sampled(bugs, 6))(
      '$name: $mutation',
      ({ name, variation, breaks, parameters, scope, timing }) => {
        const broken = variant(system, name, variation) as AnySystem;
        const config = { parameters, scope, ...(timing && { timing }) };
        const result = check(broken, config);
        const violated = result.properties.find(({ verdict }) => verdict === 'violated');
        expect(result.verdict).toBe('violated');
        expect(breaks).toContain(violated?.name);
        const file = (violated as { counterexample: RunFile }).counterexample;
        const text = story(replay(broken, file));
        const path = new URL(`./stories/${folder}${name}.txt`, import.meta.url);
        if (updateGolden) writeFileSync(path, text);
        expect(existsSync(path) ? readFileSync(path, 'utf8') : 'no story yet').toBe(text);
        const { hidden } = misbehaviour(system, variation, file);
        expect(hidden, 'steps of the bug that the short trace lacks').toEqual([]);
      },
    );

    const configs = new Map(
      bugs.map(({ parameters, scope, timing }) => [
        JSON.stringify([parameters, scope, timing].filter((item) => item !== undefined)),
        { parameters, scope, ...(timing && { timing }) },
      ]),
    );
    it.each(deepSampled(sampled([...configs], 6), 4))(
      'the correct protocol passes %s',
      (_, config) => {
        const correctResult = check(system, config);
        expect(correctResult.properties.filter(({ verdict }) => verdict !== 'holds')).toEqual([]);
        expect(correctResult.complete).toBe(true);
      },
    );
  });
}
