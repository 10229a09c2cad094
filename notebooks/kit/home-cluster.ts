/** The script of the home page: a Raft cluster that elects a leader, loses it, and elects another. */
import type { AnySystem, View } from 'counterpoint';
import { raft } from 'counterpoint/protocols';
import { clusterView } from 'counterpoint/views';
import type { Narrator } from '../../src/explorer/cluster/captions.ts';

const nodeOf = (address: string): string => address.replace(/\/.*/, '');
const nodesUp = ({ all }: View): readonly string[] =>
  all.filter(({ up }) => up).map(({ address }) => nodeOf(address));

/** The sentences follow the run, so they stay true when the reader crashes a server or cuts a link. */
const narrate: Narrator = ({ decision, effects, view, previous }) => {
  if (decision === undefined) return 'Five servers wait for a leader.';
  const [before, after] = [nodesUp(previous), nodesUp(view)];
  const crashed = before.find((node) => !after.includes(node));
  if (crashed !== undefined) return `${crashed} crashes.`;
  const restarted = after.find((node) => !before.includes(node));
  if (restarted !== undefined) return `${restarted} restarts, with the log from its disk.`;
  for (const effect of effects) {
    if (effect.type === 'mark' && effect.name === 'elected')
      return `${nodeOf(effect.process)} has a majority of the votes, and leads.`;
    if (effect.type === 'mark' && effect.name === 'returned')
      return 'The client learns that its request is committed.';
    if (effect.type !== 'send') continue;
    const { from, to, message } = effect.envelope;
    if (message.type === 'RequestVote')
      return `${nodeOf(from)} hears no leader, and asks for votes.`;
    if (message.type === 'Request') return `The client sends a request to ${nodeOf(to)}.`;
  }
  return undefined;
};

export const homeRun = {
  scenario: 'leader-crash',
  parameters: { servers: 5 },
  seed: 1,
  untilMs: 2200,
  narrate,
};

export function mountHomeCluster(): void {
  const view = clusterView(raft as unknown as AnySystem, {
    title: 'A Raft cluster whose leader crashes',
    ...homeRun,
    autoplay: true,
    compact: true,
  });
  document.getElementById('live')?.replaceChildren(view);
}
