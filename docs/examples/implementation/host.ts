// Makes an implementation a process of a system.
import type { Distribution, Message, ProcessView } from 'counterpoint';
import { defineProcess, mark, replaceRecords, send } from 'counterpoint';
import { type AnyEventObject, enqueueActions, setup } from 'xstate';
import type { Implementation, Output } from './contract.ts';
import { type History, noHistory } from './history.ts';
import { stepFunction } from './instances.ts';

interface Options<State> {
  /** The duration of each timer. */
  delays?: Record<string, Distribution>;
  /** While this is false, an operation waits and a message is ignored. */
  accepts?: (state: State, input: Message) => boolean;
}

/** Call it once, outside `nodes`. Its result defines a process from the fields of `init`. */
export function host<State extends object>(
  create: () => Implementation<State>,
  { delays = {}, accepts = () => true }: Options<State> = {},
) {
  const step = stepFunction(create, Object.keys(delays));
  const machine = setup({
    types: { context: {} as { inputHistory: History; [field: string]: unknown } },
    delays: Object.fromEntries(Object.keys(delays).map((name) => [name, 1])),
    guards: { accepts: ({ context, event }) => accepts(context as State, event) },
    actions: {
      step: enqueueActions(({ context, event, enqueue }) => {
        const isFirst = context.inputHistory.count === 0;
        const input = isFirst ? { saved: null, ...event.input, type: 'init' } : event;
        const { output, inputHistory } = step(context.inputHistory, JSON.stringify(input));
        const { state, save, marks = [], send: sent = [], timers }: Output = JSON.parse(output);
        const cleared = Object.fromEntries(Object.keys(context).map((key) => [key, undefined]));
        enqueue.assign({ ...cleared, ...state, inputHistory });
        if (save !== undefined) enqueue.emit(replaceRecords([save]));
        for (const { name, data } of marks) enqueue.emit(mark(name, data));
        for (const { to, message } of sent) enqueue.emit(send(to, message));
        for (const [type, isStarted] of Object.entries(timers ?? {})) {
          enqueue.cancel(type);
          if (isStarted) enqueue.raise({ type }, { id: type, delay: type });
        }
      }),
    },
  }).createMachine({
    id: 'implementation',
    context: { inputHistory: noHistory },
    entry: 'step',
    on: { '*': { guard: 'accepts', actions: 'step' } },
  });
  return (input: object, operations: AnyEventObject[] = []) => {
    const recover = (records: readonly unknown[]) => ({ ...input, saved: records.at(-1) ?? null });
    return defineProcess({ machine, input, delays, operations, recover });
  };
}

/** Spread this into the system. The history grows with each step, which would make a livelock look like progress. */
export const withoutHistory = {
  display: { hiddenFields: ['inputHistory'] },
  progress: ({ all }: { all: readonly ProcessView[] }) =>
    all.map((process) => process.up && { ...process.context, inputHistory: null }),
};
