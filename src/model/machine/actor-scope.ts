/**
 * The `self` and `system` that guards and actions receive. A process is not an actor, so calls that reach outside it
 * throw.
 */
import type { AnyStateMachine } from 'xstate';
import { UserError } from '../data/errors.ts';
import { useHostHint } from './purity.ts';

export type ActorScope = Parameters<AnyStateMachine['transition']>[2];

export function rejectSpawn(): never {
  throw new UserError(
    `it spawned an actor; declare a family on the node and emit(start(family, key, input))${useHostHint}`,
    'invalid-machine',
  );
}

function rejectSelf(): never {
  throw new UserError(
    `it used \`self\`; emit(send(address, message)) can also send to the process itself${useHostHint}`,
    'invalid-machine',
  );
}

const noop = (): undefined => undefined;

export function actorScope(address: string): ActorScope {
  const system = {
    _sendInspectionEvent: noop,
    _bookId: rejectSpawn,
    _register: rejectSpawn,
    _unregister: noop,
    _relay: rejectSelf,
    _set: rejectSpawn,
    get: noop,
    inspect: rejectSelf,
  };
  // `self` needs `system` too, because a spawned actor takes it from its parent.
  const self = {
    id: address,
    sessionId: address,
    system,
    send: rejectSelf,
    subscribe: rejectSelf,
    start: rejectSelf,
  };
  return {
    self,
    id: address,
    sessionId: address,
    logger: noop,
    defer: noop,
    emit: noop,
    stopChild: noop,
    system,
    actionExecutor: noop,
  } as unknown as ActorScope;
}
