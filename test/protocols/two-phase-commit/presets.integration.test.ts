/** Two-phase commit under every fault preset: always safe, and never stuck. */
import { describe, expect, test } from 'vitest';
import { instantiate, presetSchedule, presets, run } from '../../../src/index.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { expectIfPinned, soakSeeds } from '../../seeds.ts';

const seeds = 60;
const safetyProperties = ['AC1 agreement', 'AC2 finality', 'AC3 commit validity', 'durability'];

/** Outcomes and decisions that some seed of the preset must show, else it tests nothing. */
const mustShow: Readonly<Record<string, readonly string[]>> = {
  none: ['recovered', 'commit', 'abort'],
  'crash-for-ever': ['recovered', 'blocked', 'commit', 'abort'],
};

describe(`AC1 to AC3 and durability hold, and no run is stuck, under ${seeds} seeds of the preset`, () => {
  for (const [preset, { isBeyond }] of Object.entries(presets))
    if (isBeyond !== true)
      test(preset, () => {
        const counts = new Map<string, number>();
        const count = (subject: string): void => {
          counts.set(subject, (counts.get(subject) ?? 0) + 1);
        };
        for (const seed of soakSeeds(seeds)) {
          const parameters = {
            participants: 1 + (seed % 4),
            votes: seed % 3 === 0 ? ('yes' as const) : ('any' as const),
            cooperative: seed % 2 === 0,
          };
          const faults = presetSchedule(instantiate(twoPhaseCommit, parameters), preset, seed);
          const result = run(twoPhaseCommit, { seed, parameters, faults });
          const command = `counterpoint run two-phase-commit --faults ${preset} --seed ${seed}`;
          expect(result.verdict, command).toBe('holds');
          for (const name of safetyProperties) {
            const property = result.properties.find((property) => property.name === name);
            expect(property?.verdict, `${command}: ${name}`).toBe('holds');
          }
          expect(result.outcome, command).not.toBe('stuck');
          expect(result.reason === undefined, command).toBe(result.outcome === 'recovered');
          const isDelayed =
            result.reason?.startsWith('a node is paused or too slow') &&
            faults.some(({ fault }) => ['pause', 'slow', 'slow-disk', 'hold'].includes(fault));
          if (result.reason !== undefined && !isDelayed)
            expect(result.reason).toMatch(/^p\d.* in doubt and the coordinator is (down|cut off)$/);
          count(result.outcome);
          const { decided } = result.end.observed as { readonly decided: Record<string, string> };
          for (const decision of new Set(Object.values(decided))) count(decision);
          for (const { name, exercised } of result.properties) if (exercised) count(name);
        }
        for (const subject of [
          ...(mustShow[preset] ?? ['recovered', 'commit', 'abort']),
          ...safetyProperties,
        ])
          expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(seeds / 40);
      });
});
