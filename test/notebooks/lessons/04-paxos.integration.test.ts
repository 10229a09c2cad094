/**
 * Paxos: the later proposer adopts the value, a random backoff ends the duel, and disabling any rule causes a
 * violation.
 */
import { expect, test } from 'vitest';
import { check, variant } from '../../../src/index.ts';
import { paxosOverSet } from '../../../src/protocols/index.ts';
import { liveView } from './live-view.ts';
import { describeLesson } from './shared-page.ts';

describeLesson('04-paxos', (shared) => {
  test('a ballot goes through both phases, one sentence at a time', async () => {
    const view = liveView((await shared()).page, 'One value is chosen');
    expect(await view.stepTo(/v1 is chosen/)).toMatch(
      /Prepare.*a1 promises.*Accept with.*Accepted/s,
    );
  });

  test('every control changes what it should', async () => {
    const { page, text } = await shared();
    expect(await text()).toContain('Both proposers learn v1');
    const { distinct } = check(paxosOverSet, {
      parameters: { proposers: 2, acceptors: 2 },
      scope: { crashes: 0 },
    });
    expect(await text()).toContain(`${distinct.toLocaleString('en')} distinct states`);

    const setControl = (label: string, value: string) =>
      page.getByLabel(label, { exact: true }).first().fill(value);
    await setControl('acceptors', '5');
    expect(await text()).toContain('20 messages, four for each acceptor');
    await setControl('p2 begins after (ms)', '10');
    expect(await text()).toContain('Both proposers learn v2');
    expect(await text()).toContain('sent Accept in 20 ballots');
    await page.getByLabel('a random time that doubles').check();
    expect(await text()).toContain('sent Accept in 3 ballots');

    // The worker finds a counterexample: two customers get the seat.
    expect(await text()).toContain('Two customers, one seat');
    expect(await page.locator('td .violated').count()).toBe(1);
    const rules = page.getByLabel('the rule to remove');
    await rules.selectOption('wait for a majority of promises');
    const { distinct: firstPromiseStates } = check(
      variant(paxosOverSet, 'first-promise', {
        provide: {
          proposer: {
            guards: {
              hasPhase1Quorum: ({ context }: { readonly context: { readonly promises: object } }) =>
                Object.keys(context.promises).length >= 1,
            },
          },
        },
        properties: paxosOverSet.properties.filter(({ name }) => name === 'agreement'),
      }),
      { parameters: { proposers: 2, acceptors: 3 }, scope: { crashes: 0 } },
    );
    expect(await text()).toContain(`${firstPromiseStates.toLocaleString('en')} distinct states`);
    expect(await page.locator('td .violated').count()).toBe(1);

    await page.getByLabel('acceptors', { exact: true }).nth(1).fill('3');
    expect(await text()).not.toContain(`${distinct.toLocaleString('en')} distinct`);
    expect(await text()).toContain('99,663 distinct states');
  });
});
