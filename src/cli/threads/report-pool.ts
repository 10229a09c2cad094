/** Makes the reports of the compared systems, in this thread or each in a worker. The results are the same. */
import { availableParallelism } from 'node:os';
import { Tinypool } from 'tinypool';
import { threadEntry } from '../../files/installation.ts';
import {
  type ReportRequest,
  reportOn,
  type SystemReport,
} from '../../studies/own/user-systems-report.ts';
import { asUserError, type NamedSystem, requireMachines } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { progressBar, statusLine } from '../output/progress.ts';
import { deserializeError, type SerializedError } from './serialized-error.ts';

export async function makeReports(
  jobs: readonly { readonly subject: NamedSystem; readonly request: ReportRequest }[],
  { workers = availableParallelism(), json = false }: { workers?: number; json?: boolean },
  io: Io,
): Promise<readonly SystemReport[]> {
  const areDeployed = jobs.every(({ request: { settings } }) => settings && !settings.obstacle);
  const size = areDeployed ? Math.min(workers, jobs.length) : 1;
  const filename = size > 1 ? threadEntry('report').href : undefined;
  const pool =
    filename === undefined
      ? undefined
      : new Tinypool({ filename, name: 'executeReport', minThreads: size, maxThreads: size });
  const line = statusLine(io, json);
  const open = new Set(jobs.map(({ subject }) => subject.typed));
  const show = (task: string, share = 0, isNew = true): void =>
    line.show(() => `${progressBar(1 - (open.size - share) / jobs.length)} ${task}`, isNew);
  const showOpen = (): void => show(`measuring and checking ${[...open].join(', ')}`);
  try {
    if (pool === undefined)
      return jobs.map(({ subject, request }) => {
        try {
          return reportOn(requireMachines(subject), request, (task, share, isNew) =>
            show(`${subject.typed}: ${task}`, share, isNew),
          );
        } catch (error) {
          throw asUserError(subject, error);
        } finally {
          open.delete(subject.typed);
        }
      });
    showOpen();
    return await Promise.all(
      jobs.map(async ({ subject, request }) => {
        const response: SystemReport | SerializedError = await pool.run({ request, cwd: io.cwd });
        if ('kind' in response) throw asUserError(subject, deserializeError(response));
        open.delete(subject.typed);
        if (open.size > 0) showOpen();
        return response;
      }),
    );
  } finally {
    line.end();
    await pool?.destroy();
  }
}
