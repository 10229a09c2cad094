/** Leases that only a later request takes over. */
import { describe, expect, test } from 'vitest';
import { type RunFile, replay } from '../../../src/index.ts';
import { client, defineRealServices, program } from '../../../src/real-services/index.ts';
import { schedulesSummary } from '../../../src/reports/text/schedules-text.ts';
import { hasTool } from '../../prerequisites.ts';
import { deep } from '../../sizes.ts';
import { noLostUpdate, office } from './office.ts';
import { explore, programFile } from './outcomes.ts';

const twice = (path: string) => ({ requests: [path, path] });

describe.runIf(hasTool('postgres'))('a later request', () => {
  test('takes over after a fault, while its session lasts', () => {
    const system = office('retry', { deadlineSeconds: 1200, sessionSeconds: 1500 });
    const { properties, schedules } = explore(system);
    expect(schedules?.foundIn).toBe('fault');
    expect(replay(system, properties[0]?.counterexample as RunFile)).toMatchObject({
      same: true,
      violated: ['paid at most once'],
    });
  });

  deep.test('takes over after hours', () => {
    expect(explore(office('retry', { deadlineSeconds: 30_000 })).verdict).toBe('violated');
  });

  test('takes over from a slow holder', () => {
    expect(explore(office('rival')).schedules?.foundIn).toBe('late message');
  });

  deep.test('takes over from a slow holder, beside a request with the same statements', () => {
    const system = office('rival', { requests: ['rival', 'rival', 'other'] });
    expect(explore(system).schedules?.foundIn).toBe('late message');
  });

  deep.test('takes over from a slow holder after a timer, beside such a request', () => {
    const system = office('rival', { requests: ['slowRival', 'slowRival', 'slowOther'] });
    expect(explore(system).schedules?.foundIn).toBe('late message');
  });

  test('takes over from a slow holder, if the lease is never released', () => {
    const system = office('rival', twice('round'), noLostUpdate);
    expect(explore(system).schedules?.foundIn).toBe('late message');
  });

  deep.test('does no harm then if the update is atomic', () => {
    const system = office('rival', { ...twice('round'), fixed: true }, noLostUpdate);
    expect(explore(system).verdict).toBe('holds');
  });

  deep.test('takes over a lock first, and a lease later', () => {
    expect(explore(office('retry', twice('locked'))).verdict).toBe('violated');
  });

  deep.test('takes over just within lookAheadMs', () => {
    const system = office('retry', { deadlineSeconds: 420 }, { lookAheadMs: 480_000 });
    expect(explore(system).verdict).toBe('violated');
  });

  test('must not make a program exit', () => {
    const operations = Array(2).fill({ type: 'visit', input: ['cart'] });
    const nodes = {
      app: program(programFile('office'), { env: { deadlineSeconds: 300 } }),
      user: client(programFile('caller'), { operations }),
    };
    const { properties, schedules } = explore(defineRealServices({ name: 'cart', nodes }));
    expect(properties[0]).toMatchObject({ name: 'no program exits', verdict: 'violated' });
    expect(schedules?.foundIn).toBe('orders');
  });

  test('is not accused if a key has expired without a fault', () => {
    const system = office('retry', { ...twice('dedupe'), deadlineSeconds: 3600 });
    const result = explore(system);
    expect(result).toMatchObject({
      verdict: 'holds',
      schedules: { pauseLimit: { ms: 61 * 60_000, properties: ['paid at most once'] } },
    });
    const terminal = { width: 300, hasColour: false };
    const report = result.schedules as NonNullable<typeof result.schedules>;
    expect(schedulesSummary({ result }, report, system, terminal)).toMatch(
      /^ Left out {2}Pauses of 61 minutes or more .* "paid at most once" .* sleep for 61 minutes first/m,
    );
  });
});
