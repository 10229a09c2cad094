/**
 * Selects the rows that explain a failure of real services. What a program has read is unknown, so there is no causal
 * slice. Instead the faults come first, then the statements on the tables that the violated query names, then requests.
 */
import type { Executed } from '../../model/node/node.ts';
import { isFaultEvent } from '../../model/situation/faults.ts';
import { type ApplicationEntry, describeFaultEvent } from '../story/application-trace.ts';
import type { Causes } from '../story/causes.ts';
import type { ExpiryMark } from '../story/redis-marks.ts';
import { clip, type Draft, delayMs, ranks, type Sentence, sentenceOf } from './row-drafts.ts';
import { Commands, Statements } from './store-rows.ts';

const maxRows = 20;
const maxLength = 86;
/** A program that logs a whole object must not push the requests out of the trace. */
const maxLogLinesPerStep = 2;

interface Candidate extends Draft {
  readonly step: number;
  readonly atMs: number;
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
      ...rowsOfMarks(entry.effects),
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

function actorOf({ decision }: ApplicationEntry): string {
  if ('to' in decision) return decision.to;
  return 'process' in decision ? decision.process : 'node' in decision ? decision.node : '';
}

function rowOfCrash(entry: ApplicationEntry): Draft[] {
  if (!('crashAfter' in entry.decision) || entry.decision.crashAfter === undefined) return [];
  const sentence = `${actorOf(entry)} crashes before it sends its next message.`;
  return [{ sentence, rank: ranks.fault }];
}

function rowsOfMarks(effects: readonly Executed[]): Draft[] {
  let logLines = 0;
  return effects.flatMap((effect) =>
    effect.type === 'mark' && effect.name === 'log' && ++logLines > maxLogLinesPerStep
      ? rowOfMark(effect).map((row) => ({ ...row, rank: ranks.other }))
      : rowOfMark(effect),
  );
}

function rowOfMark(effect: Executed): Draft[] {
  if (effect.type !== 'mark') return [];
  const { process, name, data } = effect;
  if (name === 'state')
    return [
      { sentence: sentenceOf(`${process} stores `, JSON.stringify(data)), rank: ranks.request },
    ];
  if (name === 'log') {
    const withoutColours = String(data).replaceAll(/\p{Cc}\[[\d;]*m/gu, '');
    return [{ sentence: sentenceOf(`${process} logs: `, withoutColours), rank: ranks.request }];
  }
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
