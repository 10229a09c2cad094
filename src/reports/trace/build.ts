/** The trace of a run file in its user's terms. */
import type { RunFile } from '../../model/relation/trace.ts';
import { canCopyStates } from '../../model/system/opaque-execution.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { explain } from '../explanation/explain.ts';
import type { CallTrace } from './call-trace.ts';
import { tracedDesignOf } from './design-trace.ts';

/** Replays the file, which need not end in a violation. Undefined unless the system is a design or has real services. */
export function callTrace(system: AnySystem, file: RunFile): CallTrace | undefined {
  const hasCalls = !canCopyStates(system) || tracedDesignOf(system) !== undefined;
  return hasCalls ? explain(system, file).calls : undefined;
}
