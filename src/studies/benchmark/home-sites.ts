/** The server that each client turns to, such as the replica from which it reads. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { optionsOf, readyMsOf, siteIn, type Testbed } from './testbed.ts';

/** The position of the only site that a client asks in the warm-up, for the operation in which the clients differ most. Empty if all ask the same. */
export function homesOf(given: Testbed): ReadonlyMap<NodeId, number> {
  const testbed = { ...given, callerPeriod: 1 };
  const options = {
    ...optionsOf(testbed, testbed.seeds[0] ?? 1, []),
    horizonMs: readyMsOf(testbed),
  };
  const requests = (options.operations ?? []).map(({ process, operation: { type } }) => ({
    process,
    type,
    isMade: false,
    asked: new Set<number | undefined>(),
  }));
  const open = new Map<string, (typeof requests)[number]>();
  const [log, siteOf] = [new RequestLog(0), siteIn(testbed)];
  watch(testbed, options, (effect, atMs) => {
    if (effect.type === 'send')
      open.get(effect.envelope.from)?.asked.add(testbed.positions[siteOf(effect.envelope.to)]);
    if (effect.type !== 'mark') return;
    const { started } = log;
    if (log.add(effect, atMs)) open.delete(effect.process);
    const next = requests.find(({ process, isMade }) => process === effect.process && !isMade);
    if (log.started > started && next)
      open.set(next.process, Object.assign(next, { isMade: true }));
  });
  const byType = [...new Set(requests.map(({ type }) => type))].map(
    (name) =>
      new Map(
        requests
          .filter(({ type, asked }) => type === name && asked.size === 1)
          .map(({ process, asked: [position = 0] }) => [nodeOfAddress(process), position]),
      ),
  );
  const variety = (homes: ReadonlyMap<NodeId, number>): number => new Set(homes.values()).size;
  return byType.reduce((a, b) => (variety(b) > Math.max(1, variety(a)) ? b : a), new Map());
}
