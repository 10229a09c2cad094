/** The last sentences of a counterexample: what the property claims, and the facts that contradict it. */
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { isTemporal, type Property } from '../../model/system/property.ts';
import type { View } from '../../model/system/view.ts';
import { type Fact, type RecordFact, watchedView } from './watched-view.ts';
import { truncateText } from './words.ts';

/** The maximum number of facts and process names shown; the rest are counted. */
const maxFacts = 8;
const maxNames = 4;
/** Longer values are truncated. */
const maxFactLength = 90;

/**
 * States a violated property and the facts that contradict it: `AC1 agreement says: No two processes decide
 * differently. Here p1 is in committed, and p2 is in aborted.` A transition property also needs `before`, the state
 * before the last step.
 */
export function contradictionSentence(property: Property, end: View, before?: View): string {
  const { name, description } = property;
  const claim =
    description === undefined ? [] : [`${name} says: ${description.replace(/\.$/, '')}.`];
  const facts =
    property.kind === 'transition'
      ? changedFacts(property.allows, before, end)
      : factsAt(property, end);
  return [...claim, ...facts].join(' ');
}

function factsAt(property: Property, end: View): readonly string[] {
  const predicate = predicateAtEnd(property);
  if (predicate === undefined) return [];
  const { facts, note } = factCollector();
  predicate(watchedView(end, note));
  return facts.size === 0 ? [] : [`Here ${describeFacts([...facts.values()])}.`];
}

/** The predicate that is false in the last state, or can never become true after it. */
function predicateAtEnd(property: Property): ((view: View) => boolean) | undefined {
  if (property.kind === 'invariant') return property.holds;
  if (property.kind === 'alwaysPossible') return property.goal;
  if (!isTemporal(property)) return undefined;
  return property.kind === 'leadsTo' ? property.to : property.goal;
}

/** Describes the values that the last step changed, among those that the property reads. */
function changedFacts(
  allows: (before: View, after: View) => boolean,
  before: View | undefined,
  after: View,
): readonly string[] {
  if (before === undefined) return [];
  const [readsBefore, readsAfter] = [factCollector(), factCollector()];
  allows(watchedView(before, readsBefore.note), watchedView(after, readsAfter.note));
  const differing = (side: typeof readsBefore, oppositeSide: typeof readsBefore): readonly Fact[] =>
    [...side.facts].flatMap(([part, fact]) => {
      const counterpart = oppositeSide.facts.get(part);
      const differs =
        counterpart !== undefined && JSON.stringify(fact) !== JSON.stringify(counterpart);
      return differs ? [fact] : [];
    });
  const [oldFacts, newFacts] = [
    differing(readsBefore, readsAfter),
    differing(readsAfter, readsBefore),
  ];
  return oldFacts.length === 0
    ? []
    : [`Before the last step ${describeFacts(oldFacts)}; after it ${describeFacts(newFacts)}.`];
}

function factCollector(): { readonly facts: Map<string, Fact>; readonly note: RecordFact } {
  const facts = new Map<string, Fact>();
  return { facts, note: (part, fact) => facts.set(part, fact) };
}

/** Joins facts, grouping the processes that share a state: `p1 and p2 are in prepared, and store.n = 3`. */
function describeFacts(facts: readonly Fact[]): string {
  const sentences = new Set<string>();
  const states = new Map<string, Set<string>>();
  const processesWithState = new Set(
    facts.flatMap((fact) => ('process' in fact && fact.state !== 'up' ? [fact.process] : [])),
  );
  for (const fact of facts) {
    if ('sentence' in fact) sentences.add(truncateText(fact.sentence, maxFactLength));
    else if (fact.state !== 'up' || !processesWithState.has(fact.process))
      states.set(fact.state, (states.get(fact.state) ?? new Set()).add(fact.process));
  }
  const clauses = [
    ...[...states].map(
      ([state, names]) =>
        `${joinWithAnd(limitItems(maxNames, [...names]))} ${names.size > 1 ? 'are' : 'is'} ${state}`,
    ),
    ...sentences,
  ];
  return joinClauses(limitItems(maxFacts, clauses));
}

function limitItems(max: number, items: readonly string[]): readonly string[] {
  return items.length <= max + 1 ? items : [...items.slice(0, max), `${items.length - max} more`];
}

/** Joins clauses as `a, and b`. The comma is needed because a clause may itself contain `and`. */
function joinClauses(sentences: readonly string[]): string {
  return sentences.length < 2
    ? sentences.join()
    : `${sentences.slice(0, -1).join(', ')}, and ${sentences.at(-1)}`;
}
