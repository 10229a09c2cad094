/** Operations that each use one facility of Node. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { execSync } from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns/promises';
import { readFile, symlink } from 'node:fs/promises';
import { Socket } from 'node:net';
import os from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import { Worker } from 'node:worker_threads';

const storage = new AsyncLocalStorage<string>();
const counters = os as { counter?: number[] };

const probes = {
  async timers() {
    const order: string[] = [];
    const startedAt = Date.now();
    clearTimeout(Number(setTimeout(() => order.push('cleared'), 5)));
    const interval = setInterval(() => order.push('interval'), 40);
    storage.run('context', () => setTimeout(() => order.push(storage.getStore() ?? 'lost'), 10));
    setImmediate(() => order.push('immediate'));
    process.nextTick(() => order.push('tick'));
    await sleep(100);
    clearInterval(interval);
    await sleep(5000);
    return [...order, Date.now() - startedAt, new Date().getUTCFullYear()];
  },
  random: () => [
    Math.random(),
    crypto.randomUUID(),
    crypto.randomBytes(4).toString('hex'),
    performance.now(),
  ],
  file: async () => (await readFile(new URL(import.meta.url), 'utf8')).slice(0, 14),
  environment: () => ({ ...process.env }),
  event: () => new Event('x').timeStamp,
  keys: () => crypto.generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' }).x,
  memory: () => process.memoryUsage().heapUsed,
  builtin() {
    if (counters.counter === undefined) Object.defineProperty(os, 'counter', { value: [] });
    return counters.counter?.push(1);
  },
  tls: () => new TLSSocket(new Socket()),
  host: () => fetch('http://cache:6379/'),
  udp: () => dgram.createSocket('udp4').bind(0, '127.0.0.1'),
  dns: () => dns.lookup('cache'),
  child: () => execSync('true'),
  worker: () => new Worker('', { eval: true }),
  link: () => symlink('a', `${os.tmpdir()}/counterpoint-probe`),
};

export type Probe = keyof typeof probes;

/** Catches every error, as a careless application would. */
export async function probe(name: Probe): Promise<unknown> {
  try {
    return await probes[name]();
  } catch {
    return 'caught';
  }
}

export async function get(path: string): Promise<string> {
  const response = await fetch(`http://server${path}`);
  return `${response.status} ${await response.text()}`;
}
