/** A shop that never recovers from a failed request at its start, and mishandles a failed charge. */

export const twoBugs = {
  'bank.mjs': `import { createServer } from 'node:http';
    createServer((_, response) => response.end()).listen(80);`,
  'shop.mjs': `import { createServer } from 'node:http';
    const call = (path) => fetch('http://bank' + path).then(() => true, () => false);
    await new Promise((resolve) => setTimeout(resolve, 25));
    const hasRates = await call('/rates');
    createServer(async (_, response) => response.end(!hasRates ? 'no rates' : (await call('/charge')) ? 'paid' : 'unpaid')).listen(80);`,
  'user.mjs': `export const buy = async () => (await fetch('http://shop')).text();`,
  'system.mjs': `import { client, defineRealServices, program } from 'counterpoint/real-services';
    const file = (name) => new URL(name + '.mjs', import.meta.url);
    export const system = defineRealServices({
      name: 'shop',
      nodes: { bank: program(file('bank')), shop: program(file('shop')), user: client(file('user'), { operations: [{ type: 'buy' }] }) },
      invariants: {
        priced: ({ results }) => results[0]?.output !== 'no rates',
        paid: ({ results }) => results[0]?.output !== 'unpaid',
      },
    });`,
};

/** Only the second bug, after a start that meets refusals or leaves a request open without any fault. */
export const busyStart = {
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
};
