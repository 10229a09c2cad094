/** The wall-clock time at which the clocks of real nodes start. */
import { workerData } from 'node:worker_threads';
import { UserError } from '../../model/data/errors.ts';
import { formatValue } from '../../model/data/fields.ts';

export const defaultEpochMs = Date.UTC(2030, 0, 1);

/** That of the node which this thread hosts. */
export const epochMs: number = workerData?.definition?.epochMs ?? defaultEpochMs;

/** Without a zone, a time would depend on the computer. */
const isoTime = /^(20\d\d-\d\d-(\d\d))(T\d\d:\d\d(:\d\d(\.\d{1,3})?)?(Z|[+-]\d\d:\d\d))?$/;

export function parseEpoch(text: unknown): number {
  const [time = '', date = '', day] = (typeof text === 'string' && isoTime.exec(text)) || [];
  const ms = Date.parse(time);
  // `Date` takes 30 February for a day in March.
  if (!Number.isNaN(ms) && new Date(date).getUTCDate() === Number(day)) return ms;
  throw new UserError(
    `clockStartsAt is ${formatValue(text)}; it must be a time in the years 2000 to 2099 with its zone, such as '2030-06-03T09:30:00Z'`,
    'real-service-failed',
  );
}
