/** `check --symmetry`: state counts up to permutation, as text and JSON, and the options that it is rejected with. */
import { describe, expect, test } from 'vitest';
import { counterpoint, splitArguments } from './terminal.ts';

const smallCheck = 'check two-phase-commit/abstract --set participants=3 --symmetry';

describe('check --symmetry', () => {
  test('prints the symmetric sets and the command that reproduces the check', async () => {
    const { code, out } = await counterpoint(splitArguments(smallCheck), { width: 200 });
    expect(code).toBe(0);
    expect(out).toContain('participants=3 --symmetry\n');
    expect(out).toContain('80 distinct states');
    expect(out).toContain('; symmetry reduction over rm1, rm2 and rm3');
  });

  test('lists the sets in the JSON output, which otherwise omits them', async () => {
    const { out } = await counterpoint(splitArguments(`${smallCheck} --json`));
    expect(JSON.parse(out)).toMatchObject({ distinct: 80, symmetry: [['rm1', 'rm2', 'rm3']] });
    const plain = await counterpoint(
      splitArguments(`${smallCheck.replace(' --symmetry', '')} --json`),
    );
    expect(Object.keys(JSON.parse(plain.out) as object)).not.toContain('symmetry');
  });

  test('is rejected with --confirm or --export, and if the system declares no symmetry', async () => {
    for (const [extraArgs, reason] of [
      ['--confirm spin', '--symmetry changes the state count'],
      ['--export promela', '--symmetry has no effect with it'],
    ] as const) {
      const { code, err } = await counterpoint(splitArguments(`${smallCheck} ${extraArgs}`));
      expect([code, err]).toEqual([2, expect.stringContaining(reason)]);
    }
    const { code, err } = await counterpoint(
      splitArguments('check calibration/ping-pong --symmetry'),
    );
    expect([code, err]).toEqual([2, expect.stringContaining('it declares none')]);
  });
});
