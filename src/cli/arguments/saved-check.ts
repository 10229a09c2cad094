/** `--save FILE`: an unfinished check writes a checkpoint there, and the same command resumes from it. */
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type CheckOptions,
  type CheckResult,
  instantiate,
  scopeUnder,
  type Timing,
  UserError,
} from '../../index.ts';
import { release } from '../../model/release.ts';
import { type CheckIdentity, openSearchFile, SearchFileWriter } from '../files/search-file.ts';
import { type CodeFingerprint, changedCode, codeFingerprint } from './code-fingerprint.ts';
import type { NamedSystem } from './system-argument.ts';

/** The options that affect states and verdicts. */
interface CheckIdentityOptions {
  readonly cwd: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly overrides: Pick<CheckOptions, 'operations' | 'workload' | 'after' | 'properties'>;
  readonly timing: Timing | undefined;
  readonly scope: Readonly<Record<string, unknown>>;
  readonly isToBeConfirmed: boolean;
}

export interface SavedCheck {
  readonly keeping: NonNullable<CheckOptions['keeping']>;
  /** Called after the check. Returns whether a checkpoint was saved. A finished check's file is removed. */
  finish(result: CheckResult): boolean;
}

/** Throws a {@link UserError} if the file belongs to a different check. */
export async function openSavedCheck(
  file: string,
  request: CheckIdentityOptions,
  subject: NamedSystem,
): Promise<SavedCheck> {
  const path = resolve(request.cwd, file);
  const identity = checkIdentity(request, subject);
  const code = await codeFingerprint(subject, request.cwd);
  const metadata = { ...identity, ...code };
  const previous = openSearchFile(path, file);
  if (previous !== undefined) rejectMismatch(file, previous.about, identity, code);
  let writer: SearchFileWriter | undefined;
  return {
    keeping: {
      from: previous && (() => previous.source()),
      to() {
        writer = new SearchFileWriter(path, file, metadata);
        return writer;
      },
    },
    finish({ complete, verdict }) {
      previous?.close();
      writer?.finish();
      if (previous !== undefined && writer === undefined && (complete || verdict === 'violated'))
        rmSync(path);
      return writer !== undefined;
    },
  };
}

function rejectMismatch(
  file: string,
  previous: CheckIdentity,
  current: CheckIdentity,
  code: CodeFingerprint,
): void {
  const differingField = Object.keys(current).find((name) => current[name] !== previous[name]);
  const changed = differingField === 'code' ? 'system' : changedCode(previous, code);
  if (differingField === undefined && changed === undefined) return;
  const difference =
    differingField === undefined || differingField === 'code'
      ? `was saved before the files of ${changed === 'system' ? current.system : 'Counterpoint'} were changed`
      : `was saved with ${differingField} ${previous[differingField]}, but this check has ${current[differingField]}`;
  throw new UserError(`${file} ${difference}; delete it to start over, or choose another file`);
}

/** Everything that the states and verdicts depend on. */
function checkIdentity(request: CheckIdentityOptions, { system }: NamedSystem): CheckIdentity {
  const { parameters, overrides, scope, isToBeConfirmed } = request;
  const metadata = { system: system.name, release };
  // The checker rejects checkpoints of transition systems later, with its own error message.
  if (system.kind === 'transition-system') return metadata;
  const instance = instantiate(system, parameters);
  const timing = request.timing ?? instance.timing;
  const code = createHash('sha256');
  // Hash the code of built-in systems too, since their predicates can be edited in a git checkout.
  code.update(serialize([instance.properties, system]));
  return {
    ...metadata,
    parameters: serialize(instance.parameters),
    timing,
    scope: serialize(scopeUnder(timing, scope, instance).scope),
    operations: serialize(overrides),
    confirmation: String(isToBeConfirmed),
    code: code.digest('hex'),
  };
}

function serialize(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'function' ? String(value) : value,
  );
}
