/** After how many rounds a caller repeats itself, as when it has a list of keys or a round robin. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Envelope } from '../../model/node/node.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { gapMsOf, optionsOf, readyMsOf, type Testbed, turnSizeOf } from './testbed.ts';

const longestPeriod = 20;

/** The rounds in which a caller may still look for its server. */
const firstRounds = 4;

/** The longest period of the operation, of the receiver and each field of the caller's first message, and of the first disk. Without any, it is 1. */
export function callerPeriodOf(testbed: Testbed): number {
  const [caller = ''] = testbed.callers;
  const [size, readyMs] = [turnSizeOf(testbed, caller), readyMsOf(testbed)];
  const length = size * (firstRounds + 3 * longestPeriod);
  const arrivalsMs = Array.from({ length }, (_, at) => readyMs + at * gapMsOf(testbed));
  const options = optionsOf(testbed, testbed.seeds[0] ?? 1, arrivalsMs);
  const log = new RequestLog(readyMs);
  const sent: Envelope[] = [];
  const disks: string[] = [];
  let answered = 0;
  watch(
    testbed,
    options,
    (effect, atMs) => {
      if (log.add(effect, atMs)) answered++;
      if (log.started === 0) return;
      if (effect.type === 'send' && effect.envelope.from === caller)
        sent[log.started - 1] ??= effect.envelope;
      if (effect.type === 'durable') disks[log.started - 1] ??= nodeOfAddress(effect.process);
    },
    () => answered === length,
  );
  const operations = (options.operations ?? [])
    .slice(-length)
    .map(({ operation }) => JSON.stringify({ ...operation, call: undefined }));
  const names = new Set(sent.flatMap(({ message }) => Object.keys(message)));
  const fields = [...names].map((name) =>
    sent.map(({ message }) => JSON.stringify(Reflect.get(message, name))),
  );
  const rounds = Array.from({ length: 3 * longestPeriod }, (_, at) => size * (firstRounds + at));
  return Math.max(
    ...[operations, sent.map(({ to }) => to), ...fields, disks].map((values) =>
      periodOf(rounds.map((at) => values[at])),
    ),
  );
}

function periodOf(values: readonly unknown[]): number {
  for (let period = 1; period <= longestPeriod; period++)
    if (values.slice(period).every((value, at) => value === values[at])) return period;
  return 1;
}
