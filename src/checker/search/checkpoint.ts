/**
 * A search that ends early is kept, and another one goes on from there. Answers that are kept may be used only where the
 * system and its properties still are what they were.
 */
import type { Property } from '../../model/system/property.ts';
import { readData, type Sink, type Source, writeData } from '../rows/stored-words.ts';
import type { FairnessClasses, ToldNumbers } from './fairness.ts';
import type { Findings } from './findings.ts';
import { Queue, type QueueState } from './frontier.ts';
import type { judgeOf, Learnt } from './judge.ts';
import { HasChanged, type Space, type Visit } from './space.ts';

/** Where a check is kept. */
export interface Keeping {
  /** Begins to read what was kept; undefined where the check begins anew. */
  readonly from?: (() => Source) | undefined;
  /** Begins to write. Called at most once, when the check ends early. */
  readonly to: () => Sink;
}

/** The same for one search of a check. */
export interface SearchCheckpoint {
  /** What was kept; undefined where the search begins anew. */
  readonly from: Source | undefined;
  /** Where to write it; undefined where it is not wanted. `ending`: the budget that was spent. */
  readonly to: (ending: 'states' | 'pulse') => Sink | undefined;
}

/** What a search consists of. */
interface Parts<L, V> {
  readonly space: Space<L, V>;
  readonly properties: readonly Property<V>[];
  readonly judge: ReturnType<typeof judgeOf<L, V>>;
  readonly findings: Findings;
  readonly fairness: FairnessClasses<L>;
}

interface Told {
  readonly asked: string;
  readonly queue: QueueState;
  readonly learnt: Learnt;
  /** The steps that are kept name their fairness by these numbers. */
  readonly fairness: ToldNumbers | undefined;
}

/** About as many states are judged again. */
const comparedStates = 1000;

export function saveSearch<L, V>(parts: Parts<L, V>, queue: Queue, to: Sink): void {
  const { space, properties, judge, findings, fairness } = parts;
  const told: Told = {
    asked: formOf(properties),
    queue: queue.state,
    learnt: judge.learnt(),
    fairness: fairness.numbers?.told(),
  };
  writeData(to, told);
  findings.writeTo(to);
  space.save?.(to);
}

/** Reads what {@link saveSearch} wrote. `visit` is told of the first step of each label, in their order. */
export function resumeSearch<L, V>(parts: Parts<L, V>, from: Source, visit: Visit<L>): Queue {
  const { space, properties, judge, findings, fairness } = parts;
  const { asked, queue, learnt, fairness: numbers } = readData(from) as Told;
  // It decides which lists follow.
  if (asked !== formOf(properties)) throw new HasChanged();
  if (numbers !== undefined) fairness.numbers?.learn(numbers);
  findings.readFrom(from);
  space.resume?.(from, findings.parents, visit);
  judge.learn(learnt);
  const every = Math.ceil(space.size / comparedStates);
  for (let state = 0; state < space.size; state += every)
    if (!judge.agrees(space.view(state), state)) throw new HasChanged();
  return Queue.from(queue);
}

function formOf<V>(properties: readonly Property<V>[]): string {
  return properties.map((property) => [property.name, ...Object.keys(property)].join()).join('; ');
}
