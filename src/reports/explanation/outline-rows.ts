/** Fits an outline on one screen: its rows leave out the data that other rows or their changes show. */

import type { Executed } from '../../model/node/node.ts';
import type { Path } from '../../model/relation/path.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import type { Causes } from '../story/causes.ts';
import type { Act } from '../story/joining.ts';
import { messageFaultOf, type Outline } from './outline.ts';
import { rowsOf, type Teller } from './rows.ts';

/** The room for the rows, in lines of this many characters. The faults, the round and some changes are always shown. */
const screen = { lines: 28, columns: 84, minChanges: 2, maxChanges: 12 };

export function outlineRows(
  path: Path,
  { faults, changes, round }: Outline,
  changesIn: (steps: readonly number[]) => readonly string[],
): Causes['rows'] {
  const abridge: Teller = (entry, describe, step) =>
    withLastRecord(describe(abridged(entry, round.includes(step))));
  const rowsWith = (count: number): Causes['rows'] =>
    rowsOf(path, [...faults, ...changes.slice(0, count), ...round], round[0], abridge).map(
      ({ steps, sentence }) => ({
        steps,
        sentence:
          sentence +
          steps
            .filter((step) => faults.includes(step))
            .map((step) => otherFaults(path, step))
            .join(''),
        changes: changesIn(steps),
      }),
    );
  let rows = rowsWith(screen.minChanges);
  for (
    let count = screen.minChanges + 1;
    count <= Math.min(changes.length, screen.maxChanges);
    count++
  ) {
    const more = rowsWith(count);
    if (linesOf(more) > screen.lines) break;
    rows = more;
  }
  return rows;
}

const linesOf = (rows: Causes['rows']): number =>
  rows
    .flatMap(({ sentence, changes }) => [sentence, changes.join('; ')])
    .reduce((sum, { length }) => sum + Math.ceil(length / screen.columns), 0);

function otherFaults({ trace }: Path, step: number): string {
  const kind = messageFaultOf(trace[step] as TraceEntry);
  const count =
    kind === undefined ? 1 : trace.filter((entry) => messageFaultOf(entry) === kind).length;
  return count === 1
    ? ''
    : ` The run ${kind === 'loss' ? 'loses' : 'duplicates'} ${count} messages.`;
}

function withLastRecord(act: Act): Act {
  const { trigger } = act;
  if (trigger.kind !== 'restart' || trigger.found.length <= 2) return act;
  const found = [...trigger.found.slice(-1), `${trigger.found.length - 1} earlier ones`];
  return { ...act, trigger: { ...trigger, found } };
}

/**
 * A message has its data where it arrives, since that decides the step, and where the round loses it. A write is shown
 * only if a crash interrupts the step.
 */
function abridged(entry: TraceEntry, isInRound: boolean): TraceEntry {
  const { decision } = entry;
  const effects = entry.effects.flatMap((effect): readonly Executed[] => {
    if (effect.type === 'write' || effect.type === 'replace')
      return 'crashAfter' in decision ? [effect] : [];
    if (effect.type !== 'send') return [effect];
    return [
      {
        ...effect,
        envelope: { ...effect.envelope, message: { type: effect.envelope.message.type } },
      },
    ];
  });
  if (isInRound || decision.type !== 'drop') return { ...entry, effects };
  return { ...entry, effects, decision: { ...decision, message: { type: decision.message.type } } };
}
