/** `check` with lists of values: the table of guarantees. */
import { writeRunFile } from '../../files/index.ts';
import { type CheckedProperty, UserError } from '../../index.ts';
import { canCopyStates } from '../../model/system/opaque-execution.ts';
import type { CheckArguments } from '../arguments/check-arguments.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import type { ExitCode, Io } from '../io.ts';
import { numberedPath } from '../output/counterexamples.ts';
import { exitCodeByVerdict } from '../output/formatting.ts';
import { jsonDocument } from '../output/json-document.ts';
import { checkGuarantees, type Guarantees, violationsOf } from '../review/guarantees.ts';
import { guaranteesJson, guaranteesText } from '../review/terminal.ts';
import type { ValueLists } from '../review/value-lists.ts';

export async function checkTable(
  subject: NamedSystem,
  lists: ValueLists,
  flags: CheckArguments,
  io: Io,
): Promise<ExitCode> {
  validate(subject, flags);
  const guarantees = await checkGuarantees(subject, lists, flags, io);
  const written = { traces: await writeTraces(guarantees, flags.trace, io), review: undefined };
  io.out(
    flags.json === true
      ? jsonDocument(guaranteesJson(guarantees, subject, written, io))
      : guaranteesText(guarantees, subject, { ...written, flags }, io),
  );
  return exitCodeByVerdict[guarantees.verdict];
}

function validate(subject: NamedSystem, flags: CheckArguments): void {
  const { system } = subject;
  const [single] = (['save', 'export', 'confirm', 'counterexamples'] as const).filter(
    (flag) => flags[flag] !== undefined,
  );
  if (single !== undefined)
    throw new UserError(
      `--${single} belongs to a single check, but a list of values asks for several; leave out one of them`,
      'invalid-usage',
    );
  if (!canCopyStates(system))
    throw new UserError(
      `a list of values asks for a table of guarantees, but "${system.name}" runs real services, whose check is no proof; check one value at a time`,
      'invalid-usage',
    );
}

/** Writes the run file of each violation that has one, and returns the paths. */
async function writeTraces(guarantees: Guarantees, trace: string | undefined, io: Io) {
  const paths = new Map<CheckedProperty, string>();
  for (const { property } of violationsOf(guarantees)) {
    const file = property.counterexample;
    if (trace === undefined || file === undefined || !('header' in file)) continue;
    const path = numberedPath(trace, paths.size);
    await writeRunFile(path, file, io);
    paths.set(property, path);
  }
  return paths;
}
