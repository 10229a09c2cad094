/** What the editor analyses: the module's `system`, or else the one XState machine that it exports. */
import type { AnySystem } from 'counterpoint';
import type { AnyStateMachine } from 'xstate';
import { isMachine } from '../../src/model/machine/process-rules.ts';
import type { Subject } from './machine.ts';
import type { Exports } from './module.ts';

export async function subjectOf(exports: Exports): Promise<Subject> {
  const exported = exportedSubject(exports);
  if ('system' in exported) return exported;
  return (await import('./machine.ts')).machineSubject(exported.machine, exports.samples);
}

export function exportedSubject(
  exports: Exports,
): Pick<Subject, 'system'> | { readonly machine: AnyStateMachine } {
  const { kind } = (exports.system ?? {}) as { readonly kind?: unknown };
  if (kind === 'system' || kind === 'transition-system')
    return { system: exports.system as AnySystem };
  const machines = new Set(Object.values(exports).filter(isMachine));
  const [machine] = machines;
  if (machine === undefined)
    throw new Error(
      'the module exports no system; write `export const system = defineSystem({ ... })`, or export an XState machine',
    );
  if (machines.size > 1) {
    const names = Object.keys(exports).filter((name) => isMachine(exports[name]));
    throw new Error(
      `the module exports several machines (${names.join(', ')}); export only the one to check, or combine them with \`export const system = defineSystem({ ... })\``,
    );
  }
  return { machine };
}
