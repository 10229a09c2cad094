/** A shop on Hono, Express, Fastify and axios, and a bank with races, each with planted bugs. */
import { cpSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { oneOf } from '../../../src/index.ts';
import { client, defineRealServices, postgres, program } from '../../../src/real-services/index.ts';
import { frameworkPackages } from '../../prerequisites.ts';

/** The bugs, with the properties that each may violate. */
export const shopBugs = {
  'lost-update': ['stock is conserved'],
  'no-recovery': ['every order ends'],
  'new-key-per-attempt': ['charged at most once'],
  'release-twice': ['stock is conserved'],
  'timeout-is-failure': ['a rejected order is not charged'],
  'keys-in-memory': ['charged at most once'],
  'no-pool-listener': ['no program exits'],
  'check-then-insert': ['charged at most once'],
};

export const raceBugs = {
  'lock-order': ['no program exits'],
  'no-retry': ['no program exits'],
  'outbox-cursor': ['every event is published'],
  'claim-without-lock': ['a job is claimed once'],
};

/** Copies the programs to a new folder in which their packages resolve. The caller removes it. */
export function plantedSystems() {
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-programs-'));
  cpSync(new URL('planted', import.meta.url), folder, { recursive: true });
  symlinkSync(frameworkPackages, join(folder, 'node_modules'), 'junction');
  const entry = (name: string) => pathToFileURL(join(folder, `${name}.mjs`));
  const shop = defineRealServices({
    name: 'shop',
    parameters: { bug: oneOf(['none', ...Object.keys(shopBugs)]) },
    nodes: ({ bug }) => ({
      db: postgres(`create table orders (id text primary key, status text default 'pending', created timestamptz default now());
        create table charges (key text primary key, order_id text);
        create table reservations (order_id text primary key, state text);
        create table stock as select 3 as units`),
      order: program(entry('order'), { env: { BUG: bug } }),
      payment: program(entry('payment'), { env: { BUG: bug } }),
      stock: program(entry('stock'), { env: { BUG: bug } }),
      customer: client(entry('customer'), {
        operations: ['a', 'b-declined', 'c'].map((input) => ({ type: 'placeOrder', input })),
      }),
    }),
    invariants: {
      'charged at most once': 'select order_id from charges group by 1 having count(*) > 1',
      'stock is conserved': `select units from stock where units <> 3 - (select count(*) from reservations where state = 'held')`,
      'a rejected order is not charged': `select id from orders join charges on id = order_id where status = 'rejected'`,
    },
    endConditions: { 'every order ends': `select id from orders where status = 'pending'` },
  });
  const races = defineRealServices({
    name: 'races',
    parameters: { bug: oneOf(['none', 'with-retry', ...Object.keys(raceBugs)]) },
    nodes: ({ bug }) => ({
      db: postgres(`create table accounts (id int primary key, balance int);
        insert into accounts select generate_series(0, 3), 10;
        create table outbox (id serial primary key, body text); create table published (id int primary key);
        create table jobs (id int primary key, owner text); insert into jobs select generate_series(1, 10);
        create table claims (id int)`),
      ...Object.fromEntries(
        ['teller1', 'teller2', 'relay'].map((ROLE) => [
          ROLE,
          program(entry('teller'), { env: { BUG: bug, ROLE } }),
        ]),
      ),
    }),
    invariants: {
      'money is conserved': 'select sum(balance) from accounts having sum(balance) <> 40',
      'a job is claimed once': 'select id from claims group by id having count(*) > 1',
    },
    endConditions: { 'every event is published': 'select id from outbox except table published' },
  });
  return { folder, shop, races };
}
