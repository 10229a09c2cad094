/** Name resolution: each host name that leads to a node has an address, and no other name is looked up. */
import dns from 'node:dns';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { current, replace, unsupported } from './incarnation.ts';
import { immediately } from './timers.ts';

type Callback = (...results: unknown[]) => void;

const hostNames = (): string[] => [
  ...new Set(Object.keys(current().settings.hosts).map((host) => host.replace(/:\d+$/, ''))),
];

/** The addresses are from the range that RFC 2544 sets aside for tests, so none is built into a program. */
const addressAt = (index: number): string => `198.18.${(index + 1) >> 8}.${(index + 1) & 255}`;

function addressOf(host: string): string {
  if (isIP(host) !== 0) return host;
  if (host === 'localhost') return '127.0.0.1';
  const names = hostNames();
  const index = names.indexOf(names.includes(host) ? host : host.toLowerCase());
  if (index < 0)
    throw unsupported(`DNS for ${host}, which is no node (map it to one with "hosts")`);
  return addressAt(index);
}

/** The name for which the address was given out, or else the argument. */
export const hostAt = (address: string): string =>
  address.startsWith('198.18.')
    ? (hostNames().find((_, index) => addressAt(index) === address) ?? address)
    : address;

function lookup(host: string, ...args: unknown[]): void {
  const address = addressOf(host);
  const family = isIP(address);
  const result = (args[0] as { all?: boolean })?.all ? [[{ address, family }]] : [address, family];
  immediately(args.at(-1) as Callback, null, ...result);
}

function resolve4(host: string, ...args: unknown[]): void {
  const address = addressOf(host);
  const record = (args[0] as { ttl?: boolean })?.ttl ? { address, ttl: 60 } : address;
  immediately(args.at(-1) as Callback, null, [record]);
}

function resolve6(hostname: string, ...args: unknown[]): void {
  addressOf(hostname);
  const error = new Error(`queryAaaa ENODATA ${hostname}`);
  immediately(args.at(-1) as Callback, Object.assign(error, { code: 'ENODATA', hostname }));
}

function resolve(host: string, ...args: unknown[]): void {
  const type = args.length > 1 ? args[0] : 'A';
  if (type !== 'A' && type !== 'AAAA') throw unsupported(`a DNS query for ${type} records`);
  (type === 'A' ? resolve4 : resolve6)(host, args.at(-1));
}

export function installDns(): void {
  const lookUpLater = (host: string, options?: dns.LookupOptions) =>
    new Promise((done) =>
      lookup(host, options, (_: null, address: unknown, family?: number) =>
        done(family === undefined ? address : { address, family }),
      ),
    );
  const queries = { resolve, resolve4, resolve6 };
  const promised = Object.entries(queries).map(([name, query]) => [name, promisify(query)]);
  for (const [module, simulated] of [
    [dns, queries],
    [dns.promises, Object.fromEntries(promised)],
  ] as const)
    for (const owner of [module, module.Resolver.prototype]) {
      for (const name of Object.getOwnPropertyNames(owner))
        if (/^(lookup|resolve|reverse)/.test(name))
          replace(owner, {
            [name]() {
              throw unsupported(`the DNS query ${name}`);
            },
          });
      replace(owner, simulated);
    }
  replace(dns, { lookup: Object.assign(lookup, { [promisify.custom]: lookUpLater }) });
  replace(dns.promises, { lookup: lookUpLater });
}
