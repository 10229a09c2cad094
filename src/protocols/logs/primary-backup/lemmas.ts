/** Invariants from the argument that primary-backup replication is safe and can replace a failed server. */
import type { LiveProcess } from '../../../model/system/view.ts';
import { consumedBy, lemma, stepLemma, writeAheadLemma } from '../../lemmas/index.ts';
import type { IncarnationRecord } from '../incarnations.ts';
import { isSameMember, type Message } from './messages.ts';
import { type PrimaryBackupView, viewServerOf } from './properties.ts';
import type { server } from './server.ts';

const serversIn = ({ all }: PrimaryBackupView, role: string) =>
  all.filter(
    (one): one is LiveProcess<typeof server> =>
      /^s\d+$/.test(one.address) && one.in(`running.role.${role}`),
  );

const backupIsUpToDate = lemma<PrimaryBackupView>(
  'the backup is up to date',
  'While a primary serves, the backup of its view has executed the same requests, and at most one more.',
  (view) =>
    serversIn(view, 'primary.serving').every(({ context: primary }) =>
      serversIn(view, 'backup').every(({ context: { self, life, view: backupView, replica } }) => {
        const isItsBackup = isSameMember(primary.view.backup, { server: self, life });
        if (!isItsBackup || backupView.number !== primary.view.number) return true;
        return [0, 1].includes(replica.index - primary.replica.index);
      }),
    ),
);

const servingPrimaryAcknowledges = lemma<PrimaryBackupView>(
  'a serving primary reports its view',
  'A primary that serves clients reports its view in its pings, or the view server could never replace it.',
  (view) =>
    serversIn(view, 'primary.serving').every(
      ({ context }) => context.begun === context.view.number,
    ),
);

const writeAhead = writeAheadLemma<Message, IncarnationRecord>(
  'A restarted server has its incarnation number on disk before it pings.',
  { PING: ({ life }, durable) => life === 1 || durable.some((incarnation) => incarnation >= life) },
);

const incarnationsGrow = stepLemma<PrimaryBackupView>(
  'incarnations never decrease',
  'The view server never takes an earlier incarnation of a server for the current one.',
  (before, after) => {
    const [earlier, now] = [viewServerOf(before), viewServerOf(after)];
    if (earlier === undefined || now === undefined || earlier.servers === now.servers) return true;
    return Object.entries(earlier.servers).every(
      ([name, { life }]) => (now.servers[name]?.life ?? life) >= life,
    );
  },
);

const acknowledgementCounts = stepLemma<PrimaryBackupView>(
  'the primary acknowledges its view',
  'Once the view server has handled a ping of the primary for the current view, that view can be replaced.',
  (before, after) => {
    const [earlier, now] = [viewServerOf(before), viewServerOf(after)];
    if (earlier === undefined || now === undefined || earlier.servers === now.servers) return true;
    if (now.acknowledged || now.view !== earlier.view) return true;
    return !consumedBy(after.all[0]?.address ?? '', before, after).some(({ from, message }) => {
      const ping = message as Message;
      return (
        ping.type === 'PING' &&
        ping.view === now.view.number &&
        isSameMember(now.view.primary, { server: from, life: ping.life })
      );
    });
  },
);

export const primaryBackupLemmas = [
  backupIsUpToDate,
  servingPrimaryAcknowledges,
  writeAhead,
  incarnationsGrow,
  acknowledgementCounts,
];
