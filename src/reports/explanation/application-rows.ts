/**
 * Selects the rows that explain a failure of real services. What a program has read is unknown, so there is no causal
 * slice. Instead the faults come first, then the statements on the tables that the violated query names, then requests.
 */
import type { Executed } from '../../model/node/node.ts';
import { type FaultEvent, isFaultEvent } from '../../model/situation/faults.ts';
import { type ApplicationEntry, oneLine, type SqlMark } from '../story/application-trace.ts';
import type { Causes } from '../story/causes.ts';
import { commandText, type ExpiryMark, type RedisMark } from '../story/redis-marks.ts';

const maxRows = 20;
const maxLength = 86;

/** A message or commit that takes longer than this was delayed by a fault. */
const delayMs = 50;

const ranks = {
  fault: 0,
  error: 1,
  duringDelay: 2,
  related: 3,
  request: 4,
  write: 5,
  other: 6,
} as const;

/** A sentence, or its start, middle and end if the middle may be cut to fit a line of the terminal. */
type Sentence = string | readonly [string, string, string];

interface Candidate {
  readonly step: number;
  readonly atMs: number;
  readonly sentence: Sentence;
  readonly rank: number;
  /** For something that was delayed: since when. */
  readonly sinceMs?: number;
}

/** `tables` are those that the violated property reads, and its patterns of Redis keys. */
export function applicationRows(
  trace: readonly ApplicationEntry[],
  tables: readonly string[] = [],
): readonly Omit<Causes['rows'][number], 'changes'>[] {
  const names = tables.filter((name) => /^\w+$/.test(name));
  const statements = new Statements(new RegExp(`\\b(${names.join('|') || '$^'})\\b`, 'i'));
  const commands = new Commands(tables);
  const killedAt = new Set(
    trace
      .filter(({ decision }) => decision.type === 'choose' && decision.event.type === 'fault.kill')
      .map((entry) => `${actorOf(entry)} ${entry.atUs}`),
  );
  const candidates = trace.flatMap((entry, step) => {
    const atMs = (entry.atUs ?? 0) / 1000;
    // The crash and the restart of the host are how a kill is done, and no events of their own.
    const isPartOfKill = killedAt.has(`${actorOf(entry)} ${entry.atUs}`);
    const isHidden = isPartOfKill && ['crash', 'restart'].includes(entry.decision.type);
    const rows = [
      ...(isHidden ? [] : rowsOfDecision(entry, atMs)),
      ...(entry.statements ?? []).flatMap(
        (statement) => statements.rowOf(statement, entry, atMs) ?? [],
      ),
      ...entry.effects.flatMap(rowOfMark),
      ...(entry.commands ?? []).flatMap((command) => commands.rowOf(command, entry, atMs) ?? []),
      ...(isPartOfKill ? [] : rowOfCrash(entry)),
    ];
    return rows.map((row): Candidate => ({ ...row, step, atMs }));
  });
  const delays = candidates.filter(({ sinceMs }) => sinceMs !== undefined);
  const rankOf = ({ rank, atMs }: Candidate): number =>
    rank === ranks.related &&
    delays.some((delay) => atMs > (delay.sinceMs ?? 0) - delayMs && atMs < delay.atMs + delayMs)
      ? ranks.duringDelay
      : rank;
  const ranked = candidates.map((candidate, index) => ({ index, rank: rankOf(candidate) }));
  // The last rows are the violation itself.
  for (const last of ranked.slice(-2)) last.rank = Math.min(last.rank, ranks.error);
  return ranked
    .sort((a, b) => a.rank - b.rank || b.index - a.index)
    .slice(0, maxRows)
    .sort((a, b) => a.index - b.index)
    .map(({ index }) => candidates[index] as Candidate)
    .map(({ step, sentence }) => ({ steps: [step], ...textsOf(sentence) }));
}

type Draft = Pick<Candidate, 'sentence' | 'rank' | 'sinceMs'>;

const clip = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, Math.max(20, length - 1))}…`;

const sentenceOf = (start: string, middle: string, end = ''): Sentence => [
  start,
  oneLine(middle),
  end,
];

function textsOf(parts: Sentence): Pick<Causes['rows'][number], 'sentence' | 'fullSentence'> {
  if (typeof parts === 'string') return { sentence: parts };
  const [start, middle, end] = parts;
  const sentence = start + clip(middle, maxLength - start.length - end.length) + end;
  return sentence === parts.join('') ? { sentence } : { sentence, fullSentence: parts.join('') };
}

function rowsOfDecision(
  { decision, transit, commands = [] }: ApplicationEntry,
  atMs: number,
): Draft[] {
  const fault = (sentence: Sentence): Draft[] => [{ sentence, rank: ranks.fault }];
  if (decision.type === 'crash') return fault(`${decision.node} crashes.`);
  if (decision.type === 'restart') return fault(`${decision.node} restarts.`);
  if (decision.type === 'choose' && isFaultEvent(decision.event))
    return fault(`${decision.process} ${describeFaultEvent(decision.event)}.`);
  if (decision.type === 'mend') return fault('The network heals.');
  if (decision.type === 'cut')
    return fault(
      sentenceOf(
        'The network is cut: ',
        decision.links.map((link) => link.join(' to ')).join(', '),
      ),
    );
  if (transit === undefined || !('message' in decision)) return [];
  const { from, to, message, type } = decision;
  const isLate = transit.ms > delayMs;
  const isShownByServer =
    transit.protocol === 'sql' ||
    (transit.protocol === 'redis' && (!isLate || commands.length > 0));
  if (isShownByServer && type === 'deliver') return [];
  const note =
    type === 'drop'
      ? ' (the connection is gone)'
      : isLate
        ? ` (${Math.round(transit.ms)} ms late)`
        : '';
  const rank =
    note !== '' ? ranks.error : transit.protocol === 'http' ? ranks.request : ranks.other;
  const sentence = sentenceOf(`${from} → ${to}: `, message.type, note);
  return [{ sentence, rank, ...(isLate && { sinceMs: atMs - transit.ms }) }];
}

function describeFaultEvent(event: FaultEvent): string {
  if (event.type === 'fault.terminate') return 'gets SIGTERM';
  if (event.type === 'fault.reset')
    return `has its ${event.peer === undefined ? 'connections' : `connection with ${event.peer}`} reset`;
  return event.type === 'fault.kill' ? 'is killed, and refuses connections' : 'starts again';
}

function actorOf({ decision }: ApplicationEntry): string {
  if ('to' in decision) return decision.to;
  return 'process' in decision ? decision.process : 'node' in decision ? decision.node : '';
}

function rowOfCrash(entry: ApplicationEntry): Draft[] {
  if (!('crashAfter' in entry.decision) || entry.decision.crashAfter === undefined) return [];
  const sentence = `${actorOf(entry)} crashes before it sends its next message.`;
  return [{ sentence, rank: ranks.fault }];
}

function rowOfMark(effect: Executed): Draft[] {
  if (effect.type !== 'mark') return [];
  const { process, name, data } = effect;
  if (name === 'state')
    return [
      { sentence: sentenceOf(`${process} stores `, JSON.stringify(data)), rank: ranks.request },
    ];
  if (name === 'log')
    return [{ sentence: sentenceOf(`${process} logs: `, String(data)), rank: ranks.request }];
  if (name === 'expired') {
    const { key, ms } = data as ExpiryMark;
    const sentence = sentenceOf(`${process}: the key `, key, ` expires after ${ms} ms.`);
    return [{ sentence, rank: ranks.related }];
  }
  const { type, input, output, error, reason, facility } = data as Readonly<
    Record<string, string | undefined>
  >;
  if (name === 'exited')
    return [
      { sentence: sentenceOf(`${process} exits`, reason ? `: ${reason}` : '.'), rank: ranks.fault },
    ];
  if (name === 'unsupported')
    return [{ sentence: sentenceOf(`${process} uses `, `${facility}`), rank: ranks.fault }];
  const ending = name === 'failed' ? `throws ${error}` : `returns ${JSON.stringify(output)}`;
  const sentence = sentenceOf(`${process}: `, `${type}(${JSON.stringify(input) ?? ''}) ${ending}`);
  return [{ sentence, rank: name === 'failed' ? ranks.error : ranks.write }];
}

class Statements {
  readonly #tables: RegExp;
  /** The sessions whose transaction has touched one of the tables. */
  readonly #relatedSessions = new Set<string>();
  readonly #emptyCounts = new Map<string, number>();

  constructor(tables: RegExp) {
    this.#tables = tables;
  }

  rowOf(mark: SqlMark, { transit }: ApplicationEntry, atMs: number): Draft | undefined {
    const { client, statement, parameters = [], result } = mark;
    const key = `${client} ${mark.session}`;
    const endsTransaction = /^(commit|rollback)\b/i.test(statement);
    const isRelated = endsTransaction
      ? this.#relatedSessions.delete(key)
      : this.#tables.test(statement);
    if (isRelated && !endsTransaction && !mark.isEmpty) this.#relatedSessions.add(key);
    const lateMs = transit?.protocol === 'sql' ? transit.ms : mark.commitMs;
    const isLate = lateMs > delayMs;
    const isRoutine =
      mark.isImplicit || /^begin\b/i.test(statement) || (endsTransaction && !isRelated);
    if (isRoutine && !isLate && !mark.isError) return undefined;
    const text = statement.replaceAll(/\$(\d+)/g, (name, number) => {
      const value = parameters[number - 1];
      return value === undefined ? name : value === null ? 'null' : `'${clip(value, 12)}'`;
    });
    // A poll that finds nothing is shown at most twice.
    const emptyCount = mark.isEmpty ? (this.#emptyCounts.get(text) ?? 0) + 1 : 0;
    if (mark.isEmpty) this.#emptyCounts.set(text, emptyCount);
    if (emptyCount > 2 && !isLate) return undefined;
    const outcome =
      /^[A-Z]+$/.test(result) && text.toUpperCase().startsWith(result)
        ? ''
        : ` → ${clip(oneLine(result), 40)}`;
    const sentence = sentenceOf(
      `${client} #${mark.session}: `,
      text,
      outcome + (isLate ? ` (${Math.round(lateMs)} ms late)` : ''),
    );
    const isWrite = /^\s*(insert|update|delete|with)/i.test(text);
    const rank =
      mark.isError || (isLate && isRelated)
        ? ranks.error
        : isRelated
          ? ranks.related
          : isWrite || mark.isWaiting
            ? ranks.write
            : ranks.other;
    return { sentence, rank, ...(isLate && { sinceMs: atMs - lateMs }) };
  }
}

class Commands {
  readonly #keys: RegExp;
  readonly #idleCounts = new Map<string, number>();

  /** Every wildcard counts as `*`, which is close enough for a ranking. */
  constructor(patterns: readonly string[]) {
    const sources = patterns.map((pattern) => pattern.replaceAll(/\[.*?\]|[^\w:-]/g, '.*'));
    this.#keys = new RegExp(`^(${sources.join('|')})$`);
  }

  rowOf(mark: RedisMark, { transit }: ApplicationEntry, atMs: number): Draft | undefined {
    const { client, session, keys, changed, result, script } = mark;
    const lateMs = transit?.protocol === 'redis' ? transit.ms : 0;
    const isLate = lateMs > delayMs;
    // A poll that changes nothing is shown at most twice.
    const poll = `${client} ${script ?? mark.command} ${keys} ${result}`;
    const idleCount = changed.length === 0 ? (this.#idleCounts.get(poll) ?? 0) + 1 : 0;
    if (changed.length === 0) this.#idleCounts.set(poll, idleCount);
    if (mark.command === 'MULTI' || (idleCount > 2 && !isLate)) return undefined;
    const isRelated = [...(script === undefined ? keys : []), ...changed].some((key) =>
      this.#keys.test(key),
    );
    const sentence = sentenceOf(
      `${client} #${session}: `,
      commandText(mark),
      ` → ${clip(oneLine(result), 20)}${isLate ? ` (${Math.round(lateMs)} ms late)` : ''}`,
    );
    // Libraries answer NOSCRIPT by sending the script.
    const isFailure = mark.isError && !result.startsWith('NOSCRIPT');
    const rank =
      isFailure || (isLate && isRelated)
        ? ranks.error
        : isRelated
          ? ranks.related
          : changed.length > 0
            ? ranks.write
            : ranks.other;
    return { sentence, rank, ...(isLate && { sinceMs: atMs - lateMs }) };
  }
}
