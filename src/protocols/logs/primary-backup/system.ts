/** Primary-backup replication of a key-value store, as a system: a view server, servers, clients and properties. */

import { constant } from '../../../model/data/distribution.ts';
import { integer } from '../../../model/data/parameters.ts';
import { defineProcess, replicate } from '../../../model/machine/process.ts';
import { defineSystem } from '../../../model/system/system.ts';
import { variant } from '../../../model/system/variant.ts';
import { statesOnly } from '../../progress.ts';
import { nextIncarnation } from '../incarnations.ts';
import { storeOperations } from '../key-value-store/key-value.ts';
import { storeLinearizable } from '../key-value-store/properties.ts';
import { logAgreement, logIntegrity, logPrefix, logValidity } from '../properties.ts';
import { client } from './client.ts';
import { primaryBackupLemmas } from './lemmas.ts';
import type { View } from './messages.ts';
import { observer } from './observer.ts';
import {
  acknowledgedKept,
  blocked,
  onePrimary,
  progress,
  settled,
  succession,
} from './properties.ts';
import { scenarios } from './scenarios.ts';
import { server } from './server.ts';
import { viewServer } from './view-server.ts';
import { noView, type Servers } from './views.ts';

const viewServerId = 'viewserver';

/** The initial view if s1 and s2 start as primary and backup. */
const initialPairView: View = {
  number: 1,
  primary: { server: 's1', life: 1 },
  backup: { server: 's2', life: 1 },
};

/** The view server's initial liveness table, in which the members of the initial view count as alive. */
function initialLiveness({ primary, backup }: View, maxMissedChecks: number): Servers {
  const members = [primary, backup].filter((member) => member !== null);
  return Object.fromEntries(
    members.map(({ server, life }) => [server, { life, checksLeft: maxMissedChecks }]),
  );
}

export const primaryBackup = defineSystem({
  name: 'primary-backup',
  description: 'A key-value store on a primary and a backup, which a view server appoints.',
  parameters: {
    servers: integer(3, { min: 1, max: 20, description: 'servers, named s1, s2, ...' }),
    clients: integer(2, { min: 1, max: 20, description: 'clients, named c1, c2, ...' }),
    operations: integer(4, {
      min: 0,
      max: 1000,
      description: 'operations per client, cycling through append, put and get',
    }),
    keys: integer(1, {
      min: 1,
      max: 100,
      description: 'the number of keys that the operations cycle through',
    }),
    patience: integer(2, {
      min: 1,
      max: 100,
      description: 'the number of checks without a ping after which a server is considered dead',
    }),
    paired: {
      kind: 'parameter',
      default: false,
      description:
        's1 and s2 start as primary and backup of view 1, so that a check covers what follows',
    },
    views: integer(1_000_000, {
      min: 1,
      max: 1_000_000,
      description: 'the maximum view number; checks need a small one',
    }),
    pingMs: integer(50, { min: 1, max: 600_000, description: 'time between pings of a server' }),
    checkMs: integer(100, {
      min: 1,
      max: 600_000,
      description: 'time between checks for missing pings',
    }),
  },
  nodes: ({ servers, clients, operations, keys, paired, patience, views, pingMs, checkMs }) => {
    const view = paired && servers > 1 ? initialPairView : noView;
    return {
      [viewServerId]: defineProcess({
        machine: viewServer,
        input: {
          view,
          acknowledged: true,
          servers: initialLiveness(view, patience),
          patience,
          views,
        },
        delays: { check: constant(checkMs) },
        // The acknowledgement of a view is not persisted. After a restart, the view server learns it again from the
        // primary's next ping.
        recover: (records) => {
          const last = records.at(-1);
          return {
            view: last ?? view,
            acknowledged: last === undefined,
            servers: initialLiveness(last ?? view, patience),
            patience,
            views,
          };
        },
      }),
      ...replicate('s', servers, (self) =>
        defineProcess({
          machine: server,
          input: { self, viewServer: viewServerId, life: 1, view },
          delays: { ping: constant(pingMs), retransmit: constant(50) },
          recover: (records) => ({
            self,
            viewServer: viewServerId,
            life: nextIncarnation(records),
            view: noView,
          }),
        }),
      ),
      ...replicate('c', clients, (self) =>
        defineProcess({
          machine: client,
          input: { self, viewServer: viewServerId, life: 1, view },
          delays: { patience: constant(100) },
          recover: (records) => ({
            self,
            viewServer: viewServerId,
            life: nextIncarnation(records),
            view: noView,
          }),
          operations: storeOperations(self, operations, keys),
        }),
      ),
    };
  },
  network: { order: 'unordered', loss: true, duplication: true },
  timing: 'asynchronous',
  scope: { crashes: 1, restarts: 0 },
  observe: observer,
  properties: [
    onePrimary,
    succession,
    acknowledgedKept,
    logAgreement,
    logPrefix,
    logValidity,
    logIntegrity,
    storeLinearizable,
    progress,
  ],
  lemmas: primaryBackupLemmas,
  settled,
  blocked,
  progress: statesOnly,
  primaries: ({ all }) =>
    all.filter((process) => process.in('running.role.primary')).map(({ node }) => node),
  scenarios,
  fuzz: {
    parameters: { servers: [2], operations: [12, 20], patience: [1], paired: [true] },
    order: 'any',
  },
  stages: [
    {
      description: '2 servers, 2 views, 1 operation, no crash',
      parameters: { servers: 2, clients: 1, operations: 1, views: 2 },
      scope: { crashes: 0 },
    },
  ],
  benchmark: {
    parameters: (servers) => ({ servers }),
    timeoutMs: ({ patience, checkMs }) => patience * checkMs,
    operation: (nth) => ({ type: 'PUT', key: 'k1', value: `x${nth}` }),
  },
});

/** The variant for model checking. Its network is a set of messages that only grows, which has fewer states. */
export const primaryBackupOverSet = variant(primaryBackup, 'set', {
  description: 'Primary-backup over a message set that only grows, for exhaustive checks.',
  network: { order: 'set' },
  stages: [
    {
      description: '2 paired servers, 2 views, 1 operation',
      parameters: { servers: 2, clients: 1, operations: 1, views: 2, paired: true },
    },
  ],
});
