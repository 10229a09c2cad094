/** The summary and the remarks of a check, as text. */
import type { AnySystem, AnyTransitionSystem } from '../../index.ts';
import { summaryEntries } from '../verdict/check-summary.ts';
import { describeVerdict } from '../verdict/check-verdict.ts';
import type { CheckEvidence } from '../verdict/evidence.ts';
import { type Entry, formatCount } from '../verdict/phrases.ts';
import { type CheckPrinter, checkOfRemark } from '../verdict/repeated-check.ts';
import { type Terminal, wrapText } from './layout.ts';
import { schedulesSummary } from './schedules-text.ts';
import { summaryText } from './summary.ts';

/** `nextCommands` say what to run after an unfinished check. */
export function checkSummary(
  evidence: CheckEvidence,
  system: AnySystem | AnyTransitionSystem,
  io: Terminal,
  nextCommands?: readonly Entry[],
): string {
  const { schedules, verdict } = evidence.result;
  if (schedules) return schedulesSummary(evidence, schedules, system, io, memoryEntry(evidence));
  const entries = summaryEntries(evidence, system, nextCommands);
  return summaryText(verdict, describeVerdict(evidence), [memoryEntry(evidence), ...entries], io);
}

function memoryEntry({ memoryLimit, result }: CheckEvidence): Entry | undefined {
  if (memoryLimit === undefined || result.verdict !== 'unknown') return undefined;
  const { kind, megabytes } = memoryLimit;
  const source = {
    option: '--max-memory',
    machine: 'this container or machine',
    data: 'ulimit -d',
    heap: `Node's heap; raise it with NODE_OPTIONS=--max-old-space-size=${2 * megabytes}`,
  }[kind];
  return ['Memory', `it came close to the ${formatCount(megabytes)} MB of ${source}`];
}

/** What the search never exercised, such as a timeout that never fired. */
export function remarksText(
  evidence: CheckEvidence,
  { width }: Terminal,
  print: CheckPrinter,
): string {
  return (evidence.result.remarks ?? [])
    .map((remark) => {
      const note = wrapText(`Note: ${remark.message}`, width, 0, 6);
      const changes = checkOfRemark(remark, evidence);
      return changes === undefined ? note : `${note}      ${print(changes)}\n`;
    })
    .join('');
}
