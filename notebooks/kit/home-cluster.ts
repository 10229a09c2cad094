/** The script of the home page: a Raft cluster that elects a leader, loses it, and elects another. */
import { raft } from 'counterpoint/protocols';
import { clusterView } from '../../src/explorer/browser/embed.ts';

export function mountHomeCluster(): void {
  const view = clusterView(raft as never, {
    title: 'A Raft cluster whose leader crashes',
    scenario: 'leader-crash',
    parameters: { servers: 5 },
    seed: 1,
    autoplay: true,
    compact: true,
  });
  document.getElementById('live')?.replaceChildren(view);
}
