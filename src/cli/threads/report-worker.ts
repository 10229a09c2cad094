/** The worker that report-pool.ts starts. It measures or verifies one system. */
import {
  measureSystem,
  type ReportRequest,
  reportOn,
  type SystemSettings,
} from '../../studies/own/user-systems-report.ts';
import { namedSystem, requireMachines } from '../arguments/system-argument.ts';
import { serializeError } from './serialized-error.ts';

export type ReportTask =
  { readonly settings: SystemSettings } | { readonly request: ReportRequest };

export async function executeReport({
  typed,
  cwd,
  ...task
}: ReportTask & { readonly typed: string; readonly cwd: string }) {
  try {
    const system = requireMachines(await namedSystem(typed, cwd));
    return 'settings' in task
      ? measureSystem(system, task.settings)
      : reportOn(system, task.request);
  } catch (error) {
    return serializeError(error);
  }
}
