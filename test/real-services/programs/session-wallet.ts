/** A wallet with sessions in memory. A login whose connection breaks ends the process, so any fault in it shows. */

export const sessionWallet = {
  'api.mjs': `import { createServer } from 'node:http';
    import { setTimeout as sleep } from 'node:timers/promises';
    const sessions = new Set();
    let balance = 100;
    await sleep(300);
    createServer(async ({ url, headers }, response) => {
      if (url === '/login') {
        response.on('close', () => response.writableEnded || process.exit(1));
        await sleep(500 * Math.random());
        const token = sessions.size + crypto.randomUUID();
        sessions.add(token);
        return response.end(token);
      }
      if (!sessions.has(headers.token)) return response.writeHead(401).end();
      if (balance < 70) return response.writeHead(402).end();
      if (process.env.RACES === 'true') await sleep(50);
      balance -= 70;
      response.end();
    }).listen(80);`,
  'user.mjs': `import { connect } from 'node:net';
    export const logIn = async (name) => ({ name, token: await (await fetch('http://api/login')).text() });
    export const withdraw = async (_, { token }) => (await fetch('http://api/withdraw', { headers: { token } })).status;
    export const forget = () => withdraw(null, { token: '' });
    export const whoAmI = async (_, session) => (await withdraw(_, session), session.name + session.token[0]);
    export const fail = () => { throw new Error('wrong password'); };
    export const hang = () => new Promise(() => {});
    export const time = () => new Promise((resolve) =>
      connect(6379, 'cache').on('data', (reply) => resolve([Date.now(), 1000 * String(reply).split('\\r\\n')[2]]))
        .write('*1\\r\\n$4\\r\\nTIME\\r\\n'));`,
  'seed.mjs': `await fetch('http://api/login');`,
};
