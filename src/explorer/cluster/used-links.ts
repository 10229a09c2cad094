/** The links that the cluster view draws: those that carry a message. */
import type { Executed } from '../../model/index.ts';
import { simulatedSteps } from '../live.ts';
import type { ExplorerSession, Visit } from '../session.ts';
import type { Links } from './protocol.ts';

/** The length of the sample run, which keeps the drawing from changing with each of the first steps. */
const sampleSteps = 300;

const samples = new WeakMap<Visit, readonly Visit[]>();

/** The pairs of nodes that exchange a message on the path or in a sample run. The sender of the first message is first. */
export function usedLinks(session: ExplorerSession): Links {
  const { instance, start, path } = session;
  const links = new Map<string, Links[number]>();
  const add = (effects: readonly Executed[]): void => {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { source, target } = effect.envelope;
      const key = `${Math.min(source, target)} ${Math.max(source, target)}`;
      if (source !== target && !links.has(key))
        links.set(key, [instance.nodes[source]?.id ?? '', instance.nodes[target]?.id ?? '']);
    }
  };
  add(start);
  for (const visits of [sampleOf(session), path])
    for (const { entry } of visits) add(entry?.effects ?? []);
  return [...links.values()];
}

function sampleOf(session: ExplorerSession): readonly Visit[] {
  const first = session.path[0] as Visit;
  const cached = samples.get(first);
  if (cached !== undefined) return cached;
  const sample: Visit[] = [];
  samples.set(first, sample);
  // A copy of the first visit keeps this simulation apart from that of the session.
  const path = [{ ...first }];
  const fresh = { ...session, path, position: 0, copies: undefined, loaded: undefined };
  try {
    for (const visit of simulatedSteps(fresh)) if (sample.push(visit) === sampleSteps) break;
  } catch {
    // The view reports a failing step when the user's run reaches it.
  }
  return sample;
}
