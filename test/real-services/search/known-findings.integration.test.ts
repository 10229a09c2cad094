/** A finding that is set aside covers no violation that has another cause. */
import { expect, test } from 'vitest';
import { client, defineRealServices, program } from '../../../src/real-services/index.ts';
import { twoBugs } from '../programs/two-bugs.ts';
import { projects } from '../projects.ts';
import { explore } from './outcomes.ts';

const { url } = projects()({
  ...twoBugs,
  'bank.mjs': `import { createServer } from 'node:http';
    const server = createServer(({ url }, response) => url === '/news' || response.end());
    setTimeout(() => server.listen(80), 300);`,
  'shop.mjs': `import { createServer, get } from 'node:http';
    import { setTimeout as sleep } from 'node:timers/promises';
    const call = (path) => fetch('http://bank' + path).then(() => true, () => false);
    if (process.env.START === 'waits for the bank') while (!(await call('/health'))) await sleep(50);
    await sleep(400);
    if (process.env.START === 'begins a long poll') get('http://bank/news').on('error', () => {});
    createServer(async (_, response) => response.end(String(await call('/charge')))).listen(80);`,
});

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
  expect([properties[0], schedules?.setAside]).toMatchObject([
    { name: 'paid', verdict: 'violated' },
    [{ runs: 0 }],
  ]);
});
