/** A view of a state that reports which parts of it a predicate reads. */
import { describeValue, type ProcessView, type View } from '../../model/system/view.ts';

/** A fact about a state: either the state of a process, or a sentence about some other part. */
export type Fact =
  | { readonly process: string; readonly state: string }
  | { readonly sentence: string };

/** Records a fact, keyed by the part of the state that was read, so that repeated reads yield one fact. */
export type RecordFact = (part: string, fact: Fact) => void;

export function watchedView(view: View, recordFact: RecordFact): View {
  const all = view.all.map((process) => watchedProcess(process, recordFact));
  return {
    parameters: view.parameters,
    all,
    processes: Object.fromEntries(
      all.map((process) => [process.address, process]),
    ) as View['processes'],
    observed: watchedFields(view.observed, 'observed', recordFact),
    faults: watchedFields(view.faults, 'faults', recordFact),
    history: view.history,
    get inFlight() {
      const { length } = view.inFlight;
      const messages = length === 1 ? '1 message is' : `${length || 'no'} messages are`;
      recordFact('in flight', { sentence: `${messages} in flight` });
      return view.inFlight;
    },
    isUp: (node) => {
      const isUp = view.isUp(node);
      recordFact(`up ${node}`, { process: node, state: isUp ? 'up' : 'down' });
      return isUp;
    },
    isConnected: (from, to) => {
      const isConnected = view.isConnected(from, to);
      recordFact(`link ${from} ${to}`, {
        sentence: `${from} ${isConnected ? 'can' : 'cannot'} reach ${to}`,
      });
      return isConnected;
    },
    records: (process) => {
      const records = view.records(process);
      const log = JSON.stringify([...records.durable, ...records.tail]);
      recordFact(`log ${process}`, { sentence: `the log of ${process} is ${log}` });
      return records;
    },
  };
}

function watchedProcess(process: ProcessView, recordFact: RecordFact): ProcessView {
  const { address, node } = process;
  const recordState = (state: string): void =>
    recordFact(`state ${address}`, { process: address, state });
  if (!process.up)
    return {
      get up() {
        recordState('down');
        return false as const;
      },
      address,
      node,
      in: () => {
        recordState('down');
        return false;
      },
      hasTag: () => {
        recordState('down');
        return false;
      },
    };
  const state = describeValue(process.value);
  const recordValue = (): void => recordState(state === '' ? 'up' : `in ${state}`);
  return {
    get up() {
      recordFact(`up ${address}`, { process: address, state: 'up' });
      return true as const;
    },
    address,
    node,
    get value() {
      recordValue();
      return process.value;
    },
    context: watchedFields(process.context, address, recordFact),
    in(path) {
      recordValue();
      return process.in(path);
    },
    hasTag(tag) {
      recordValue();
      return process.hasTag(tag);
    },
  };
}

/** Wraps plain data so that reads of its fields are recorded. Non-objects are returned unchanged. */
function watchedFields<T>(data: T, name: string, recordFact: RecordFact): T {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) return data;
  const watched = {};
  for (const [key, value] of Object.entries(data))
    Object.defineProperty(watched, key, {
      enumerable: true,
      get: () => {
        const part = `${name}.${key}`;
        recordFact(part, { sentence: `${part} = ${JSON.stringify(value)}` });
        return value;
      },
    });
  return watched as T;
}
