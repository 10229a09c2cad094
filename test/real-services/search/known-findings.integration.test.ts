/** A finding that is set aside covers no violation that has another cause. */
import { expect, test } from 'vitest';
import { client, defineRealServices, program } from '../../../src/real-services/index.ts';
import { InterruptionLog } from '../../../src/real-services/journal/interruption-log.ts';
import { busyStart } from '../programs/two-bugs.ts';
import { projects } from '../projects.ts';
import { explore } from './outcomes.ts';

const { url } = projects()(busyStart);

test.each([
  ['start', 'waits for the bank'],
  ['start', 'begins a long poll'],
  ['charge', 'has a property of that name'],
])('"%s" does not hide a failed charge of a shop that %s', (finding, START) => {
  const system = defineRealServices({
    name: 'shop',
    nodes: {
      bank: program(url('bank.mjs')),
      shop: program(url('shop.mjs'), { env: { START } }),
      user: client(url('user.mjs'), { operations: [{ type: 'buy' }] }),
    },
    invariants: { charge: () => true, paid: ({ results }) => results[0]?.output !== 'false' },
  });
  const { properties, schedules } = explore(system, { setAside: [finding] });
  expect([properties[0], schedules?.finding]).toMatchObject([
    { name: 'paid', verdict: 'violated' },
    expect.stringMatching(/^GET |^paid/),
  ]);
});

test.each([
  ['*3\r\n$5\r\nBLPOP\r\n$4\r\njobs\r\n$1\r\n0\r\n', false],
  ['GET /next HTTP/1.1\r\n\r\n', false],
  ['Q\0\0\0\rselect 1\0', true],
])('a worker that has waited for %j since its start is still starting: %s', (data, isStarting) => {
  const [log, socket] = [new InterruptionLog(), 'out1'];
  const output = { actions: [], wakeAt: null, ports: [] };
  const actions = [
    { type: 'connect', socket, peer: 'queue', port: 1 },
    { type: 'write', socket, data, label: '' },
  ] as const;
  log.record('worker', { now: 0, events: [] }, { ...output, actions });
  log.beginOperations();
  log.record('worker', { now: 1000, events: [{ type: 'end', socket }] }, output);
  expect(log.hasInterruptedStart).toBe(isStarting);
});
