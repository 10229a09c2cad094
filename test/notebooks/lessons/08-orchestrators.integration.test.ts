/** Sagas and orchestrators: what each crash leaves behind, what other orders see, and what replication gains. */
import { expect, test } from 'vitest';
import { liveView } from './live-view.ts';
import { describeLesson } from './shared-page.ts';

const lesson = '08-orchestrators';

describeLesson(lesson, (shared) => {
  test('the live orchestrator replays its log, and repeats only the open call', async () => {
    const { page, read } = await shared();
    const view = liveView(page, 'The orchestrator crashes and replays its log');
    await view.stepTo(/orchestrator restarts/);
    expect(await view.stateOf('orchestrator')).toBe('replaying');
    expect(await view.panelOf('orchestrator')).toMatch(
      /to replay.*step 1 ok.*waiting\s+stock\.reserve/s,
    );
    await view.stepTo(/^Replay: .* stock\.reserve from the log/);
    expect(await view.panelOf('orchestrator')).toMatch(
      /ok\s+stock\.reserve\s+waiting\s+payment\.charge/,
    );
    const recovery = await view.stepTo(/its order has succeeded/);
    expect(recovery).toContain('payment knows this idempotency key');
    expect(recovery).not.toMatch(/(stock|payment) executes/);
    expect(await view.panelOf('payment')).toContain('charges 1');

    await page.getByLabel('payment is idempotent').uncheck();
    const chargesAfterCrashAt = async (ms: number) => {
      await page.getByLabel('it crashes after (ms)').first().fill(String(ms));
      await read(() => view.stepTo(/its order has succeeded/));
      return /charges (\d)/.exec(await view.panelOf('payment'))?.[1];
    };
    // The call is sent after 56 ms, and its response is logged after 100 ms.
    expect(await chargesAfterCrashAt(55)).toBe('1');
    expect(await chargesAfterCrashAt(60)).toBe('2');
    expect(await chargesAfterCrashAt(105)).toBe('1');
  });

  test.each([
    ['crashes', 'down'],
    ['is cut off from the other two', 'leader'],
  ])('another orchestrator takes over if the leader %s', async (fault, oldState) => {
    const { page, read } = await shared();
    await page.getByRole('radio', { name: fault, exact: true }).check();
    const view = liveView(page, 'Another orchestrator takes over');
    await read(() => view.stepTo(/orchestrator2 takes over in epoch 2/));
    expect(await view.stateOf('orchestrator1')).toBe(oldState);
    expect(await view.panelOf('orchestrator2')).toMatch(/leader.*step 1 ok.*epoch 2.*replaying/s);
    expect(await view.panelOf('shipping')).toContain('parcels 0');
    await view.playTo(/its order has succeeded/);
    expect(await view.panelOf('payment')).toContain('charges 1');
    expect(await view.panelOf('shipping')).toContain('parcels 1');
  });

  test('an order is completed or compensated at every crash point, if its orchestrator restarts', async () => {
    const { page, text } = await shared();
    expect(await text()).toMatch(/all done, after 6 messages.*\b(\d+) of \1 crash points/s);
    await page.getByRole('radio', { name: 'shipping', exact: true }).check();
    expect(await text()).toContain('In the end: nothing done, after 10 messages');
    expect(await text()).toContain('28 of 28 crash points');
    await page.getByLabel('nobody').check();
    expect(await text()).toContain('In the end: all done, after 6 messages');
    await page.getByLabel('it restarts after 500 ms').uncheck();
    expect(await text()).toMatch(/only stock( and payment)? done/);
    await page.getByLabel('crash point').first().fill('1');
    expect(await text()).toContain('It crashes before started 1. In the end: nothing done');
  });

  test('only two-phase commit is isolated, and only it holds locks while the shop is down', async () => {
    const { page, read } = await shared();
    const row = (approach: string): Promise<string> =>
      page.getByRole('row', { name: new RegExp(`^${approach}`) }).innerText();
    expect(await read(() => row('two-phase commit'))).toMatch(/holds\s+holds\s+2,0\d\d ms/);
    // A reservation has no dirty reads, and still turns an order away.
    expect(await row('reservation')).toMatch(/holds\s+violated\s+5 ms/);
    for (const approach of ['saga', 'choreography'])
      expect(await row(approach)).toMatch(/violated\s+violated\s+5 ms/);
    await page.getByLabel('the shop is down for (ms)').first().fill('4000');
    expect(await read(() => row('two-phase commit'))).toMatch(/holds\s+4,0\d\d ms/);
  });

  test('disabling any rule of the saga violates a property', async () => {
    const { page, read, text } = await shared();
    const violated = (): Promise<string[]> =>
      page.locator('table:has-text("verdict") tr:has(.violated) td:first-child').allInnerTexts();
    expect(await violated()).toEqual([]);
    for (const [index, properties] of [
      [1, ['steps in order', 'all or nothing']],
      [2, ['steps in order', 'all or nothing']],
      [3, ['each step once']],
    ] as const) {
      await page.getByLabel('the rule to remove').selectOption({ index: 0 });
      expect(await read(violated)).toEqual([]);
      await page.getByLabel('the rule to remove').selectOption({ index });
      expect(await read(async () => (await violated()).length)).toBeGreaterThan(0);
      expect(properties).toContain((await violated())[0]);
      expect(await text()).toContain('What goes wrong');
    }
  });

  test('three-phase commit diverges under a partition, and the text follows the controls', async () => {
    const { page, read, text } = await shared();
    const replicatedRow = () =>
      page
        .getByRole('row', { name: /^no split brain/ })
        .getByRole('cell')
        .last()
        .innerText();
    await page.getByLabel('a partition from the other orchestrators').check();
    expect(await read(replicatedRow)).toContain('holds');
    await page.getByLabel('3pc').check();
    expect(await read(replicatedRow)).toContain('violated');
    expect(await text()).toMatch(/agree by\s+three-phase commit\s+have different logs/);
    expect(await text()).toMatch(
      /fault\s+crash\s+partition.*longest outage\s+1,0\d\d ms\s+no data/s,
    );
    expect(await page.locator('svg text', { hasText: 'split brain' }).count()).toBe(1);
  });

  test('three orchestrators are unavailable for one election, a single one for its whole downtime', async () => {
    const { page, read } = await shared();
    const table = page.locator('table:has-text("longest outage")');
    const outageMs = async (label: string): Promise<number> => {
      const column = label === 'one orchestrator' ? 2 : 3;
      const [, completed, outage] = await table.locator(`td:nth-child(${column})`).allInnerTexts();
      expect(completed).toBe('60 of 60');
      return Number(outage?.replace(/\D/g, ''));
    };
    expect(await outageMs('one orchestrator')).toBeGreaterThan(1000);
    const electionOutageMs = await outageMs('three orchestrators');
    expect(electionOutageMs).toBeLessThan(500);
    await page.getByLabel('the fault lasts (ms)').first().fill('2000');
    expect(await read(() => outageMs('one orchestrator'))).toBeGreaterThan(2000);
    expect(await outageMs('three orchestrators')).toBe(electionOutageMs);
    const withRaft = await table.innerText();
    await page.getByLabel('paxos').check();
    expect(await read(() => table.innerText())).not.toBe(withRaft);
    await page.getByLabel('2pc').check();
    expect(await read(() => outageMs('three orchestrators'))).toBeGreaterThan(2000);
  });
});
