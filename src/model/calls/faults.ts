/** The steps of a call trace for the faults of a run. */

import type { Decision } from '../relation/decision.ts';
import type { Draft, Drafts } from './drafts.ts';

export class Faults {
  readonly #crashes = new Map<string, Draft>();
  readonly #drafts: Drafts;
  readonly #lanes: readonly string[];

  /** `lanes` are the user's nodes, without the client and the orchestrators. */
  constructor(drafts: Drafts, lanes: readonly string[]) {
    this.#drafts = drafts;
    this.#lanes = lanes;
  }

  #faultOf(node: string, text: string) {
    if (this.#lanes.includes(node)) return { kind: 'fault', lane: node, text } as const;
    return { kind: 'fault', text: `${/\d/.test(node) ? '' : 'the '}${node} ${text}` } as const;
  }

  /** `during` are the calls that the node has been waiting for. */
  crash(node: string, during: readonly string[]): Draft {
    const calls = during.length === 1 && this.#lanes.includes(node) ? ` during ${during[0]}` : '';
    const step = this.#drafts.add(this.#faultOf(node, `crashes${calls}`));
    this.#crashes.set(node, step);
    return step;
  }

  /** Any decision but a crash. A restart that follows its crash at once is part of that step. */
  read(decision: Decision, isJob: boolean): void {
    const drafts = this.#drafts;
    if (decision.type === 'restart') {
      const { node } = decision;
      const isCentral = node.endsWith('orchestrator') && !this.#lanes.includes(node);
      const resends = isCentral ? ' and sends the open calls again' : '';
      const text = isJob ? 'starts again' : `restarts${resends}`;
      const crash = this.#crashes.get(node);
      if (crash === undefined || crash !== drafts.all.at(-1) || crash.atMs !== drafts.atMs)
        drafts.add(this.#faultOf(node, text));
      else crash.text += resends === '' ? `, and ${text}` : `, ${text}`;
    } else if (decision.type === 'loseDisk')
      drafts.add(this.#faultOf(decision.node, 'loses its disk'));
    else if (decision.type === 'loseForce')
      drafts.add(this.#faultOf(decision.node, 'has a write acknowledged that is not on its disk'));
    else if (decision.type === 'failWrite')
      drafts.add(this.#faultOf(decision.node, 'cannot write to its disk'));
    else if (decision.type === 'mend') drafts.add({ kind: 'fault', text: 'the network heals' });
    else if (decision.type === 'cut') drafts.add({ kind: 'fault', text: cutText(decision.links) });
  }
}

export function cutText(links: readonly (readonly [string, string])[]): string {
  const all = new Set(links.map((link) => link.join(' ')));
  const parts = links.flatMap(([from, to]) => {
    if (!all.has(`${to} ${from}`)) return `from ${from} to ${to}`;
    return from < to ? `between ${from} and ${to}` : [];
  });
  return `the network is cut ${parts.join(', ')}`;
}
