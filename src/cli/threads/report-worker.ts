/** The worker that report-pool.ts starts. It measures and checks one system. */
import {
  type ReportRequest,
  reportOn,
  type SystemReport,
} from '../../studies/own/user-systems-report.ts';
import { namedSystem, requireMachines } from '../arguments/system-argument.ts';
import { type SerializedError, serializeError } from './serialized-error.ts';

export async function executeReport({
  request,
  cwd,
}: {
  readonly request: ReportRequest;
  readonly cwd: string;
}): Promise<SystemReport | SerializedError> {
  try {
    return reportOn(requireMachines(await namedSystem(request.typed, cwd)), request);
  } catch (error) {
    return serializeError(error);
  }
}
