import { describe, expect, test } from 'vitest';
import { benchmarkSizes } from '../../src/studies/benchmark/budget.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { figuresOf } from '../../src/studies/benchmark/measure-requests.ts';
import { withMix } from '../../src/studies/benchmark/mix.ts';
import { placeClients } from '../../src/studies/benchmark/place-clients.ts';
import { sampleLoad } from '../../src/studies/benchmark/sample-load.ts';
import { optionsOf, type Testbed } from '../../src/studies/benchmark/testbed.ts';
import { measureUsage } from '../../src/studies/benchmark/usage.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { seedsOf } from '../../src/studies/run-until.ts';
import { majority, reading, roles, rowOf, west, winnerOf } from './comparisons.ts';
import { type Quorums, quorums } from './quorums.ts';

describe('the audit', () => {
  function testbedOf(
    clients: NonNullable<Quorums['clients']>,
    percent = 95,
    isOnce = false,
  ): Testbed {
    const deployment = deploymentFrom({ regions: west.join(), perSecond: 1 });
    const system = { ...quorums({ ...majority, clients }), benchmark: { once: isOnce } };
    const [{ testbed }] = deploy(
      system,
      {},
      { deployment, given: {}, seeds: seedsOf(1, 6), clientMs: 0 },
    );
    return withMix(testbed, reading(percent));
  }
  const audited = (asked: Testbed, ran: Testbed) =>
    figuresOf(asked, sampleLoad(ran, benchmarkSizes.quick.point, []));

  test.each(roles.flatMap((clients) => [false, true].map((isOnce) => ({ clients, isOnce }))))(
    'accepts $clients, with one request per run: $isOnce',
    ({ clients, isOnce }) => {
      const asked = testbedOf(clients, 70, isOnce);
      expect(audited(asked, asked).percentile(0.5)).toHaveProperty('value');
    },
  );

  test.each<[string, (asked: Testbed) => Testbed, RegExp]>([
    ['all writes', (asked) => withMix(asked, reading(0)), /^ran with 0\s% GET instead of 95/],
    [
      'all clients in the first site',
      (asked) => ({ ...asked, positions: [0, 0, 0] }),
      /100\s% of \w+ from us-west-1 instead of 33/,
    ],
    [
      'half of the rate',
      (asked) => ({ ...asked, deployment: { ...asked.deployment, perSecond: 0.5 } }),
      /^ran at 0\.[45]\d?\/s instead of 1/,
    ],
  ])('withholds the figures and the winner after %s', (_, plant, reason) => {
    const asked = testbedOf([['PUT'], ['GET']]);
    const latency = audited(asked, plant(asked));
    const { percentile, aborts, mismatch = '' } = latency;
    for (const figure of [
      percentile(0.5),
      percentile(0.99),
      aborts(),
      measureUsage(latency, []).usage?.fsyncs,
    ])
      expect(figure).toEqual({ reason: expect.stringMatching(reason) });
    const row = rowOf('a', quorums(majority));
    const slow = {
      ...row,
      system: 'b',
      figures: { ...row.figures, p50Ms: { value: 99, low: 99, high: 99 } },
    };
    expect(winnerOf(row, slow)).toBe('a');
    expect(winnerOf(row, slow, { ...slow, system: 'c', mismatch })).toBeUndefined();
  });

  test('names the lost responses if they have skewed the sample', () => {
    const { figures } = rowOf(
      'a',
      quorums({ GET: 1, PUT: 3, clients: [['PUT'], ['GET']] }),
      { lossPercent: 5 },
      { mix: reading(50) },
    );
    expect(figures.p50Ms).toEqual({ reason: expect.stringMatching(/requests get no response$/) });
  });

  test('follows a warm-up of each operation at each client that declares it', () => {
    const [placed] = placeClients(testbedOf([['GET'], ['PUT', 'GET']]), 1);
    const { operations = [] } = optionsOf(placed as Testbed, 1, []);
    expect(
      operations.map(({ process, operation }) => `${process} ${operation.type}`).sort(),
    ).toEqual(['sClient0 GET', 'sClient1 GET', 'sClient1 PUT']);
  });
});
