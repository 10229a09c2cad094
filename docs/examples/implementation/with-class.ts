// The tutorial's chain with another tail. The other nodes and the properties stay.
import type { AnySystem } from 'counterpoint';
import { host, type Implementation, withoutHistory } from 'counterpoint/implementations';
import { system as chain } from '../chain/chain.ts';
import { Tail } from './tail.ts';

export function chainWith(create: () => Implementation): AnySystem {
  const tail = host(create);
  const nodes: typeof chain.nodes = (parameters) => ({
    ...chain.nodes(parameters),
    [`s${parameters.servers}`]: tail({}),
  });
  return { ...chain, ...withoutHistory, nodes };
}

export const system = chainWith(() => new Tail());
