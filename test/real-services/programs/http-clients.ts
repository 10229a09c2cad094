/** Projects, as text, whose clients use the Stripe SDK and undici. */

export const stripeCheckout = {
  'user.mjs': `import Stripe from 'stripe';
    const stripe = new Stripe('sk_test_key', { timeout: 300, maxNetworkRetries: 0 });
    export async function pay(order) {
      const options = process.env.SENDS_KEY === 'true' ? { idempotencyKey: order } : {};
      for (let attempt = 1; ; attempt++)
        try {
          return (await stripe.paymentIntents.create({ amount: 500, currency: 'eur', description: order }, options)).id;
        } catch (error) {
          if (attempt === 5 || error.type !== 'StripeConnectionError') throw error;
        }
    }`,
  'system.mjs': `import { service } from 'counterpoint/designs';
    import { client, defineRealServices, httpService } from 'counterpoint/real-services';

    const payments = service({
      state: { orders: [] },
      idempotent: true,
      operations: { create: (state, { description }) => ({ id: 'pi_' + state.orders.push(description) }) },
    });
    export const system = defineRealServices({
      name: 'stripe-checkout',
      parameters: { sendsKey: true },
      nodes: ({ sendsKey }) => ({
        user: client(new URL('./user.mjs', import.meta.url), {
          operations: [{ type: 'pay', input: 'a' }],
          env: { SENDS_KEY: sendsKey },
          hosts: { 'api.stripe.com': 'stripe' },
        }),
        stripe: httpService(payments, { 'POST /v1/payment_intents': 'create' }),
      }),
      invariants: { 'charged at most once': ({ services }) => services.stripe.orders.length <= 1 },
    });`,
};

export const undiciClient = {
  'app.mjs': `import http from 'node:http'; import { gzipSync } from 'node:zlib';
        http.createServer(({ url }, response) => url === '/' ? response.end('a') : response.setHeader('content-encoding', 'gzip').end(gzipSync('b'))).listen(443);`,
  'user.mjs': `import { fetch, request } from 'undici';
        export const get = async () => await (await request('http://app:443')).body.text() + await (await fetch('https://app/gzip')).text();`,
  'system.mjs': `import { client, defineRealServices, program } from 'counterpoint/real-services';
        export const system = defineRealServices({
          name: 'undici',
          nodes: {
            user: client(new URL('./user.mjs', import.meta.url), { operations: [{ type: 'get' }] }),
            app: program(new URL('./app.mjs', import.meta.url)),
          },
          invariants: { answered: ({ results }) => results.every(({ output }) => output === 'ab') },
        });`,
};

export const retryingDispatcher = {
  'main.mjs': `import { once } from 'node:events'; import http from 'node:http';
        import { Agent, RetryAgent, setGlobalDispatcher } from 'undici';
        export async function main() {
          let requests = 0;
          const server = http.createServer((_, response) => response.writeHead(++requests % 2 ? 503 : 200).end(String(requests)));
          await once(server.listen(0, '127.0.0.1'), 'listening');
          const get = async (init) => (await fetch('http://127.0.0.1:' + server.address().port, init)).text();
          const dispatcher = new RetryAgent(new Agent(), { minTimeout: 10 });
          const bodies = [await get({ dispatcher }), await get(), await get()];
          setGlobalDispatcher(dispatcher);
          bodies.push(await get());
          server.close();
          return bodies.join();
        }`,
};
