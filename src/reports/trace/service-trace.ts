/**
 * The trace of real services. What a program has read is unknown, so there is no causal slice. A short rendering has the
 * faults, the longest delays, the stale reads and the last write to the property's rows,
 * then the statements on the tables that the violated query names, then requests.
 */

import type { CallTrace, Change, Lane, TraceStep, Wait } from '../../model/calls/call-trace.ts';
import { finish } from '../../model/calls/drafts.ts';
import { changesBetween } from '../../model/calls/state.ts';
import type { NodeRole, RunDetails } from '../../model/system/opaque-execution.ts';
import type { ApplicationEntry } from '../story/application-trace.ts';
import type { Causes } from '../story/causes.ts';
import { Connections, queuesOf } from './service-connections.ts';
import { StoreData } from './service-data.ts';
import { oldSnapshotsIn, racesIn, stepsOfRace } from './service-races.ts';
import { foldStatement } from './service-sql.ts';
import {
  clip,
  delayMs,
  faultStep,
  inParentheses,
  maxLength,
  nodeStep,
  type Ranked,
  ranks,
  stepsOfDecision,
  stepsOfMarks,
} from './service-steps.ts';
import { Commands, patternOf, Statements } from './service-stores.ts';
import { changeTexts, stepText } from './text.ts';

/** The number of steps in a short rendering. */
const maxShown = 20;
/** So many of the longest delays, and of the last races, are always among them. */
const maxCauses = 2;

interface Context extends RunDetails {
  readonly roles: Readonly<Record<string, NodeRole>>;
  /** The tables that the violated property reads, and its patterns of Redis keys. */
  readonly tables: readonly string[];
  /** In the schedules of a check, only what is held back takes time. */
  readonly hasLatency: boolean;
  /** The index of the decision that ends the last preparation of a client, or -1. */
  readonly preparedAt: number;
  /** The store that has last reported other rows for the violated property, and after how many decisions. */
  readonly lastChange: { readonly store: string; readonly decisions: number } | undefined;
  /** Whether only routine steps are minor. */
  readonly isWhole: boolean;
  /** Whether something should happen and does not. */
  readonly isAboutProgress: boolean;
}

interface Candidate extends Ranked {
  /** Its index in the projected trace. */
  readonly index: number;
  readonly atMs: number;
  /** For a read: the number of requests that its program is serving. Each of them can rest on an equal read. */
  readonly openRequests?: number;
}

/** `rows` are the steps of a short rendering, as the causes of the violation. */
export function serviceTrace(
  trace: readonly ApplicationEntry[],
  context: Context,
): { readonly calls: CallTrace; readonly rows: Causes['rows'] } {
  const connections = new Connections(context);
  const related = patternOf(context.tables);
  const data = new StoreData(context.stores, (name) => related.test(name));
  const all = withImplicitCommits(candidatesOf(trace, context, connections, data));
  const prepared = trace.findIndex(({ decisions = 0 }) => decisions > context.preparedAt + 1);
  const candidates = withBriefPreparation(withoutIdlePolls(withOpenRequests(all)), prepared);
  const causes = new Set([
    ...longestDelays(candidates),
    ...markRaces(candidates),
    ...lastWrite(candidates, trace, context.lastChange),
  ]);
  const shown = selected(candidates, causes, context.isWhole ? Infinity : maxShown);
  const steps = candidates.map((candidate) => {
    const { step, index, atMs } = candidate;
    const decisions = trace[index]?.decisions ?? index + 1;
    return finish({
      changes: [],
      ...step,
      decisions,
      atMs,
      isMinor: !shown.has(candidate) || undefined,
    });
  });
  const laneNamed = (name: string): Lane => {
    const { store: _, ...connection } = connections.lanes.get(name) ?? {};
    const isService = ['store', 'model'].includes(context.roles[name] ?? '');
    return { name, kind: isService ? 'service' : 'program', ...connection };
  };
  const names = steps.flatMap(({ lane, target }) => [lane ?? [], target ?? []].flat());
  const waits = context.isAboutProgress ? lockWaitsIn(steps) : [];
  return {
    calls: {
      lanes: [...new Set(names)].map(laneNamed),
      initial: { ...context.initial, ...data.initial },
      steps,
      waits,
    },
    rows: steps.flatMap((step, at) =>
      step.isMinor ? [] : rowOf(step, (candidates[at] as Candidate).index),
    ),
  };
}

/** Of the steps before the index `end`, a short rendering needs only the errors and the data that they leave. */
const withBriefPreparation = (all: readonly Candidate[], end: number): readonly Candidate[] =>
  all.map((candidate) => {
    const { index, rank, step } = candidate;
    const matters = index >= end || rank <= ranks.error || step.isError || step.changes?.length;
    return matters ? candidate : { ...candidate, rank: Math.max(rank, ranks.surplus) };
  });

const longestDelays = (candidates: readonly Candidate[]): readonly Ranked[] =>
  candidates
    .filter(({ lateMs }) => lateMs !== undefined)
    .sort((a, b) => (b.lateMs ?? 0) - (a.lateMs ?? 0))
    .slice(0, maxCauses);

/** The commit behind that change, with the last statements of its transaction on the property's tables. */
function lastWrite(
  candidates: readonly Candidate[],
  trace: readonly ApplicationEntry[],
  change: Context['lastChange'],
): readonly Ranked[] {
  // A store reports its rows only once the commit is durable.
  const commit =
    change &&
    candidates.findLast(
      ({ index, step, access }) =>
        (trace[index]?.decisions ?? 0) <= change.decisions &&
        (step.target ?? step.lane) === change.store &&
        (access?.isCommitted || step.changes?.length),
    );
  if (commit === undefined) return [];
  const related = candidates.filter(
    ({ step, rank }) => rank <= ranks.related && commit.access?.transaction?.includes(step),
  );
  return [commit, ...related.slice(-maxCauses)];
}

/** Returns the steps that tell the races. */
function markRaces(candidates: readonly Candidate[]): readonly Ranked[] {
  const note = (at: number, remark: string): void => {
    const { step } = candidates[at] as Candidate;
    step.text += inParentheses(remark);
    step.remark = step.remark === undefined ? remark : `${step.remark}; ${remark}`;
  };
  const races = racesIn(candidates).slice(-maxCauses);
  for (const { read, missed, action } of races) {
    (candidates[read] as Candidate).step.misses = missed;
    note(read, `${action === read ? 'too early' : 'stale read'}: misses step ${missed + 1}`);
    note(missed, `missed by step ${read + 1}`);
  }
  const snapshots = oldSnapshotsIn(candidates).slice(-maxCauses);
  for (const { read, missed } of snapshots)
    note(read, `its snapshot is older than step ${missed + 1}`);
  return [...races, ...snapshots].flatMap((race) => stepsOfRace(candidates, race));
}

/** A statement outside a transaction stands for its commit too, unless that is late or the store does something between them. */
function withImplicitCommits(candidates: Candidate[]): readonly Candidate[] {
  const latest = new Map<string | undefined, number>();
  for (const [at, { access, ...commit }] of candidates.entries()) {
    if (access === undefined) continue;
    const { target, lane, kind, call, changes = [] } = commit.step;
    const before = latest.get(target) ?? -1;
    const statement = candidates[before];
    latest.set(target, at);
    const isPrompt = kind === 'commit' && call === 'commit (implicit)' && !commit.lateMs;
    if (!isPrompt || !statement?.access || statement.step.lane !== lane) continue;
    const { isCommitted, outdates } = access;
    statement.step.changes?.push(...changes.splice(0));
    const { step } = statement;
    const isLibrary = statement.rank === ranks.surplus;
    if (commit.jobs)
      step.text = isLibrary
        ? commit.jobs + inParentheses(step.remark)
        : `${step.text}: ${commit.jobs}`;
    const rank = commit.jobs || isLibrary ? Math.min(statement.rank, commit.rank) : statement.rank;
    candidates[before] = {
      ...statement,
      rank,
      access: { ...statement.access, isCommitted, outdates },
    };
    candidates[at] = { ...commit, rank: ranks.routine };
  }
  return candidates;
}

function rowOf(step: TraceStep, index: number): Causes['rows'][number] {
  const sentence = stepText(step);
  const whole = step.call ?? step.result ?? '';
  const fullSentence = [foldStatement(whole), whole]
    .map((short) => sentence.replace(clip(short, maxLength), () => whole))
    .find((full) => full !== sentence);
  return {
    steps: [index],
    sentence,
    ...(fullSentence !== undefined && { fullSentence }),
    changes: changeTexts(step),
  };
}

function candidatesOf(
  trace: readonly ApplicationEntry[],
  context: Context,
  connections: Connections,
  data: StoreData,
): Candidate[] {
  const usualMs = context.hasLatency ? delayMs : 0.5;
  const statements = new Statements(context.tables, data, usualMs);
  const commands = new Commands(context.tables, data, usualMs);
  const states = new Map(Object.entries(context.initial));
  const killedAt = new Set(
    trace
      .filter(({ decision }) => decision.type === 'choose' && decision.event.type === 'fault.kill')
      .map((entry) => `${actorOf(entry)} ${entry.atUs}`),
  );
  const fileWriters = new Set(trace.flatMap(({ file }) => (file?.isWrite ? file.node : [])));
  return trace.flatMap((entry, index) => {
    const { decision, effects, atUs = 0 } = entry;
    const actor = actorOf(entry);
    const origin = connections.originOf(entry);
    // The crash and the restart of the host are how a kill is done, and no events of their own.
    const isPartOfKill = killedAt.has(`${actor} ${entry.atUs}`);
    const isLoading = entry.file && entry.file.ms <= usualMs && !fileWriters.has(actor);
    const isHidden = isLoading || (isPartOfKill && ['crash', 'restart'].includes(decision.type));
    const hasCrashed =
      !isPartOfKill && 'crashAfter' in decision && decision.crashAfter !== undefined;
    const stores = effects.flatMap((effect): Ranked[] => {
      if (effect.type !== 'mark' || effect.name !== 'state') return [];
      const changes = changesBetween([actor], states.get(actor), effect.data);
      states.set(actor, effect.data);
      return changeSteps(actor, 'changes its state', changes);
    });
    const lost = decision.type === 'restart' ? data.take(actor, undefined).changes : [];
    return [
      ...(isHidden ? [] : stepsOfDecision(entry, origin, usualMs)),
      ...changeSteps(actor, 'loses data', lost),
      ...(entry.statements ?? []).map((mark) => {
        const holders = mark.isWaiting ? connections.lockHolders(actor, mark) : [];
        return statements.stepOf(mark, entry, connections.of(actor, mark), holders);
      }),
      ...stores,
      ...stepsOfMarks(
        effects,
        (mark) => data.take(actor, mark).changes,
        (key) => commands.housekeeping.has(key),
      ),
      ...(entry.commands ?? []).map((mark) =>
        commands.stepOf(mark, entry, connections.of(actor, mark)),
      ),
      ...(hasCrashed ? [faultStep(actor, 'crashes before it sends its next message')] : []),
    ].map((ranked) => ({ ...ranked, index, atMs: atUs / 1000 }));
  });
}

function changeSteps(node: string, text: string, changes: Change[]): Ranked[] {
  const { step, rank } = nodeStep('event', node, text, ranks.request);
  return changes.length === 0 ? [] : [{ step: { ...step, changes }, rank }];
}

function actorOf({ decision }: ApplicationEntry): string {
  if ('to' in decision) return decision.to;
  return 'process' in decision ? decision.process : 'node' in decision ? decision.node : '';
}

function withOpenRequests(candidates: readonly Candidate[]): readonly Candidate[] {
  const open = new Map<string, number>();
  return candidates.map((candidate) => {
    const { step, access } = candidate;
    const { kind, lane = '', target = '' } = step;
    const count = open.get(target) ?? 0;
    if (kind === 'request') open.set(target, count + 1);
    else if (kind === 'response') open.set(target, Math.max(0, count - 1));
    else if (kind === 'fault' && /^(crashes|is killed|exits)/.test(step.text)) open.delete(lane);
    return access === undefined
      ? candidate
      : { ...candidate, openRequests: open.get(access.client) ?? 0 };
  });
}

/** Equal reads that are closer than this belong to concurrent requests, which may race. */
const minPollIntervalMs = 10;

/**
 * Of three or more equal reads that find nothing, with no write of their program between them, keeps the last, or one for
 * each open request. A later write may rest on those. Equal reads that find the same rows count too, within one request.
 */
function withoutIdlePolls(candidates: readonly Candidate[]): readonly Candidate[] {
  const runs: Candidate[][] = [];
  const open = new Map<string, Map<string, Candidate[]>>();
  for (const candidate of candidates) {
    const { access, atMs, lateMs, step, request } = candidate;
    if (access?.isWrite || access?.isCommitted) open.delete(access.client);
    if (access === undefined || lateMs !== undefined || step.changes?.length) continue;
    const poll = access.poll ?? (access.reading && `${request ?? step.lane} ${access.reading}`);
    if (poll === undefined) continue;
    const polls = open.get(access.client) ?? new Map<string, Candidate[]>();
    const run = polls.get(poll) ?? [];
    if (atMs - (run.at(-1)?.atMs ?? -Infinity) < minPollIntervalMs) continue;
    if (run.push(candidate) === 1) runs.push(run);
    open.set(access.client, polls.set(poll, run));
  }
  const idle = runs
    .map((run) => run.slice(0, Math.max(0, run.length + 1 - (run.at(-1)?.openRequests || 1))))
    .filter(({ length }) => length >= 3);
  for (const run of idle) (run.at(-1) as Candidate).step.repeats = run.length;
  const folded = new Set(idle.flatMap((run) => run.slice(0, -1)));
  return candidates.filter((candidate) => !folded.has(candidate));
}

/** A step that recurs so often without changing anything belongs to a polling loop. */
const minRounds = 8;

/** All but the last two occurrences of such steps, as in a poll over HTTP or in a transaction. */
function earlierRounds(candidates: readonly Candidate[]): readonly Candidate[] {
  const idle = candidates.filter(
    ({ rank, step, access }) =>
      rank > ranks.error && !step.changes?.length && !access?.isWrite && !access?.isCommitted,
  );
  const equal = queuesOf(
    idle,
    ({ step }) => `${step.lane} ${step.target} ${step.call} ${step.text}`,
  );
  return [...equal.values()].flatMap((all) => (all.length < minRounds ? [] : all.slice(0, -2)));
}

function selected(
  all: readonly Candidate[],
  causes: ReadonlySet<Ranked>,
  count: number,
): ReadonlySet<Candidate> {
  const hiddenFrom = count === Infinity ? ranks.routine : ranks.surplus;
  const candidates = all.filter((one) => one.rank < hiddenFrom || causes.has(one));
  const delays = candidates.filter(({ lateMs }) => lateMs !== undefined);
  const isDuringDelay = (atMs: number): boolean =>
    delays.some(
      (delay) => atMs > delay.atMs - (delay.lateMs ?? 0) - delayMs && atMs < delay.atMs + delayMs,
    );
  const repeated = new Set(count === Infinity ? [] : earlierRounds(candidates));
  const pollsLeft = new Map<string, number>();
  const ranked = [...candidates.entries()].reverse().map(([at, candidate]) => {
    const { access, atMs, openRequests = 0 } = candidate;
    if (causes.has(candidate)) return { candidate, at, rank: ranks.fault };
    if (repeated.has(candidate)) return { candidate, at, rank: ranks.routine };
    let { rank } = candidate;
    if (rank === ranks.related && isDuringDelay(atMs)) rank = ranks.duringDelay;
    // Between the writes of a busy program the same poll comes again and again. The last ones can be stale.
    if (access?.poll !== undefined && candidate.lateMs === undefined) {
      const poll = `${access.client} ${access.poll}`;
      const left = pollsLeft.get(poll) ?? Math.max(2, openRequests);
      pollsLeft.set(poll, left - 1);
      if (left <= 0) return { candidate, at, rank: ranks.routine };
    }
    // The last steps are the violation itself.
    return { candidate, at, rank: at < candidates.length - 2 ? rank : Math.min(rank, ranks.error) };
  });
  const best = ranked
    .filter(({ rank }) => rank !== ranks.routine)
    .sort((a, b) => a.rank - b.rank || b.at - a.at);
  const shown = best.slice(0, count).map(({ candidate }) => candidate);
  // Without its start, nothing tells which statements a rollback undoes.
  const starts = shown
    .flatMap(({ step, access }) => (step.kind === 'rollback' && access?.transaction?.[0]) || [])
    .slice(0, maxCauses);
  return new Set([...shown, ...all.filter(({ step }) => starts.includes(step))]);
}

/** The statements that wait for another connection in the end. */
function lockWaitsIn(steps: readonly TraceStep[]): Wait[] {
  const lastSteps = new Map(steps.map((step) => [step.lane, step]));
  return [...lastSteps.values()].flatMap(
    ({ lane = '', call = '', target = '', waitsFor, source }) =>
      waitsFor === undefined ? [] : { lane, call, target, waitsFor, ...(source && { source }) },
  );
}
