/**
 * Builds the query for a search from the current state, and appends its counterexample to the path. The search
 * itself runs in a worker thread or a Web Worker.
 */
import type { CheckOptions, CheckResult, Progress } from '../checker/index.ts';
import { type Decision, type RunFile, type State, stateDigest } from '../model/index.ts';
import { apply, initialState } from '../model/relation/relation.ts';
import { sameEnvelope } from '../model/system/network.ts';
import { claimOf, type ExplorerSession, type Visit, visit } from './session.ts';

/** The options of a search, as plain data that can be sent to a worker. */
export type SearchQuery = Pick<
  CheckOptions,
  | 'parameters'
  | 'operations'
  | 'workload'
  | 'timing'
  | 'scope'
  | 'after'
  | 'properties'
  | 'safetyOnly'
  | 'maxStates'
>;

/** The result, or the progress so far if the search ended without one. */
export type SearchOutcome =
  | { readonly result: CheckResult }
  | { readonly at: Progress; readonly because: 'stopped' | 'memory' };

export interface Search {
  readonly found: Promise<SearchOutcome>;
  stop(): void;
}

/** Starts a search, which reports its progress. */
export type Searcher = (query: SearchQuery, onProgress: (progress: Progress) => void) => Search;

/** Builds the query that searches from the current state for a violation of `property`, or of any property. */
export function queryFrom(session: ExplorerSession, property?: string): SearchQuery {
  const { instance, bounds, settings, requests, startIndex } = session;
  const { operations, workload } = requests;
  const copies = copiesOf(session);
  return {
    parameters: instance.parameters,
    ...(operations === undefined ? {} : { operations }),
    ...(workload === undefined ? {} : { workload }),
    timing: settings.timing,
    maxStates: settings.maxStates,
    scope: { ...bounds, ...(copies === undefined ? {} : { copies }) },
    after: { decisions: decisionsOf(session), start: startIndex },
    ...(property === undefined ? {} : { properties: [property] }),
  };
}

function decisionsOf({ path, position }: ExplorerSession): readonly Decision[] {
  return path.slice(1, position + 1).flatMap(({ entry }) => entry?.decision ?? []);
}

/**
 * The limit on identical messages in flight that lets the checker reproduce the current path; undefined if the default
 * does. If a duplicate was discarded on the path, the limit must stay the same.
 */
function copiesOf(session: ExplorerSession): number | undefined {
  const { instance, copies, scope, path, position, startIndex } = session;
  const current = path[position]?.state as State;
  const maxCopies = Math.max(
    ...path.slice(0, position + 1).map(({ state }) => maxCopiesInFlight(state)),
  );
  if (copies !== undefined) {
    let { state } = initialState(instance, { start: startIndex });
    try {
      for (const decision of decisionsOf(session)) ({ state } = apply(instance, state, decision));
    } catch {
      // With an extra copy in a FIFO queue, a different message would be delivered first.
      return copies;
    }
    if (stateDigest(instance, state) !== stateDigest(instance, current)) return copies;
  }
  return maxCopies > scope.copies ? maxCopies : undefined;
}

function maxCopiesInFlight({ flight }: State): number {
  const counts = flight
    .flat()
    .flatMap((link) => link.map((one) => link.filter((other) => sameEnvelope(one, other)).length));
  return Math.max(0, ...counts);
}

/** Appends the rest of `run` to the path without changing the position, so that the user can step through it. */
export function withContinuation(session: ExplorerSession, run: RunFile): ExplorerSession {
  const { path, position, instance, copies } = session;
  const rest = run.decisions.slice(position);
  const prefix = path.slice(0, position + 1);
  for (const allowed of new Set([copies, run.header.copies])) {
    const next = walk({ instance, copies: allowed }, prefix, rest);
    if (next === undefined) continue;
    if (stateDigest(instance, (next.at(-1) as Visit).state) !== run.footer.state) continue;
    const claim = claimOf(run.header, next);
    return { ...session, copies: allowed, path: next, claim, isLive: false };
  }
  throw new Error('invariant broken: the counterexample that was found cannot be replayed');
}

function walk(
  model: Pick<ExplorerSession, 'instance' | 'copies'>,
  prefix: readonly Visit[],
  rest: RunFile['decisions'],
): readonly Visit[] | undefined {
  const path = [...prefix];
  try {
    for (const { decision } of rest) path.push(visit(model, path.at(-1) as Visit, decision));
  } catch {
    return undefined;
  }
  return path;
}
