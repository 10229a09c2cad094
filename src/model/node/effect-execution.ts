import { suggestion, UserError } from '../data/errors.ts';
import { mergeFields } from '../data/merge-fields.ts';
import {
  type Address,
  type Effect,
  type Marked,
  type Message,
  nodeOfAddress,
  type Received,
  type Write,
} from '../machine/effects.ts';
import { handlesEvent } from '../machine/handled-events.ts';
import { findProcess } from './node.ts';
import type { EmittedMark, NodeDraft } from './node-draft.ts';
import { removeInstance, startProcess } from './process-steps.ts';
import { appendEntry, beginForcedWrite, recordsOf } from './storage.ts';

/** Executes one effect. Returns true if the node crashes before it. */
export function executeEffect(
  draft: NodeDraft,
  process: Address,
  effect: Effect,
  crashAfter: number | undefined,
): boolean {
  switch (effect.type) {
    case 'send': {
      if ('from' in effect.message) validateSender(draft, process, effect.message);
      const to: readonly Address[] = Array.isArray(effect.to) ? effect.to : [effect.to];
      for (const address of to) {
        if (typeof address !== 'string')
          throw new UserError(
            `${process} sends ${effect.message.type} to ${JSON.stringify(address)}, which is not an address; an address is the name of a process`,
            'invalid-machine',
          );
        const resolved = draft.definition.locate(address, process);
        if (draft.definition.sharedNames !== undefined)
          rejectAmbiguous(draft, process, address, resolved.address, effect.message);
        if (resolved.node === draft.definition.index) {
          sendLocal(draft, process, resolved.address, effect.message);
          continue;
        }
        if (draft.points === crashAfter) return true;
        draft.points++;
        const envelope = {
          from: process,
          to: resolved.address,
          message: effect.message,
          source: draft.definition.index,
          target: resolved.node,
        };
        draft.executed.push({ type: 'send', envelope });
      }
      return false;
    }
    case 'write':
    case 'replace':
      if (draft.points === crashAfter) return true;
      draft.points++;
      executeWrite(draft, process, effect);
      return false;
    case 'mark':
      emitMark(draft, mergeFields(effect, { process }));
      return false;
    case 'start':
      startInstance(draft, effect, process);
      return false;
    case 'stop': {
      const address = `${draft.definition.id}/${effect.family}/${effect.key}`;
      removeInstance(draft, address);
      draft.executed.push({ type: 'stop', process: address });
      return false;
    }
  }
}

/** Emits a mark, and queues it for the node's other processes that subscribe to it. */
export function emitMark({ definition, executed, events }: NodeDraft, mark: EmittedMark): void {
  executed.push(mark);
  const { process: from, name, data } = mark;
  for (const { address, process } of definition.hearers ?? []) {
    if (address === from || (process.hears !== 'all' && !process.hears?.includes(name))) continue;
    const event: Marked = { type: 'MARKED', name, ...(data !== undefined && { data }), from };
    events.push({ process: address, event });
  }
}

/**
 * Throws unless a message's `from` field, which is reserved for the sender, is a valid address. A forwarded message
 * legitimately still has the address of its previous sender.
 */
function validateSender({ definition }: NodeDraft, process: Address, message: Message): void {
  const { from } = message as Received<Message>;
  try {
    definition.locate(from, process);
  } catch {
    throw new UserError(
      `${process} sends ${message.type} with a field \`from\` that is ${JSON.stringify(from)}; that field is reserved for the address of the sender, so rename it`,
      'invalid-machine',
    );
  }
}

/** Throws if `to` is both a local and a full address, and the reading that was not taken may be the intended one. */
function rejectAmbiguous(
  draft: NodeDraft,
  sender: Address,
  to: Address,
  resolved: Address,
  { type }: Message,
): void {
  const { definition } = draft;
  if (!definition.sharedNames?.has(nodeOfAddress(to))) return;
  const local = `${definition.id}/${to}`;
  const running = findProcess(draft, local);
  if (running === undefined) return;
  const problem = `${sender} sends ${type} to "${to}", which is also short for ${local}`;
  if (resolved !== local)
    throw new UserError(`${problem}; give that instance another key`, 'invalid-machine');
  if (running.parent === undefined && !handlesEvent(running.state.snapshot.machine, type))
    throw new UserError(
      `${problem}, and that process does not handle it; write "${to}/" for the node`,
      'invalid-machine',
    );
}

function executeWrite(
  draft: NodeDraft,
  process: Address,
  effect: Extract<Effect, { readonly type: 'write' | 'replace' }>,
): void {
  if (effect.failure !== undefined && effect.completion === undefined)
    throw new UserError(
      `a write of ${process} has the failure event "${effect.failure}" but no completion event, so it blocks the node and the failure cannot be received; name both events or neither`,
      'invalid-machine',
    );
  if (effect.type === 'replace') {
    const { records } = effect;
    draft.disk = appendEntry(draft.disk, { kind: 'replace', process, records });
    draft.executed.push({ type: 'replace', process, records });
    draft.disk = beginForcedWrite(draft.disk, process, effect);
    return;
  }
  const { record, durability } = effect as Write;
  draft.disk = appendEntry(draft.disk, { kind: 'record', process, record });
  draft.executed.push({ type: 'write', process, record, durability });
  if (durability === 'forced') draft.disk = beginForcedWrite(draft.disk, process, effect);
}

function sendLocal(draft: NodeDraft, from: Address, to: Address, message: Message): void {
  draft.executed.push({ type: 'local', from, to, message });
  const event: Received<Message> = mergeFields(message, { from });
  draft.events.push({ process: to, event });
}

function startInstance(
  draft: NodeDraft,
  effect: Extract<Effect, { readonly type: 'start' }>,
  parent: Address,
): void {
  const { id, families } = draft.definition;
  const family = families.get(effect.family);
  if (family === undefined)
    throw new UserError(
      `${parent} starts an instance of "${effect.family}", but node ${id} has no such family${suggestion(effect.family, [...families.keys()])}`,
      'invalid-machine',
    );
  if (effect.key === '' || effect.key.includes('/'))
    throw new UserError(
      `${parent} starts a ${effect.family} with the key ${JSON.stringify(effect.key)}; a key is a string without "/"`,
      'invalid-machine',
    );
  const address = `${family.address}/${effect.key}`;
  if (findProcess(draft, address) !== undefined)
    throw new UserError(
      `${parent} starts ${address}, which is already running; stop it first, or use another key`,
      'invalid-machine',
    );
  draft.executed.push({ type: 'start', process: address });
  const records = recordsOf(draft.disk, address) as readonly never[];
  const recover = records.length > 0 ? family.process.recover : undefined;
  const input = effect.input as never;
  startProcess(draft, address, recover === undefined ? input : recover(records, input), parent);
}
