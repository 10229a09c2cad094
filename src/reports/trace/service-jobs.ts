/** What a command has done to the jobs of BullMQ, according to the stream of events that it keeps for each queue. */

import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { queuesOf } from './service-connections.ts';

export interface JobEvent {
  readonly queue: string;
  readonly event: string;
  readonly jobId: string;
  readonly name?: string;
  readonly failedReason?: string;
}

type Keys = ReadonlyMap<string, unknown>;

interface Entry {
  readonly id?: string;
  readonly fields?: Partial<JobEvent>;
}

/** The events that are new among all keys of a server. */
export function jobEventsBetween(before: Keys, after: Keys): JobEvent[] {
  return [...after].flatMap(([key, entries]) => {
    const [, prefix, queue = ''] = /^(.+:([^:]+)):events$/.exec(key) ?? [];
    if (!prefix || !after.has(`${prefix}:meta`) || !Array.isArray(entries)) return [];
    const known = new Set(([before.get(key) ?? []].flat() as Entry[]).map(({ id }) => id));
    return (entries as Entry[]).flatMap(({ id, fields }) =>
      fields?.event && fields.jobId && !known.has(id) ? ({ ...fields, queue } as JobEvent) : [],
    );
  });
}

const phrases = new Map([
  ['waiting-children', 'waits for its children'],
  ['progress', 'reports progress'],
  ['duplicated', 'exists already'],
  ['failed', 'has failed'],
  ['retries-exhausted', 'has no attempts left'],
]);

/** `job 7 of queue mail is completed; job 8 of queue mail is active` */
export function jobsText(events: readonly JobEvent[]): string {
  const byJob = queuesOf(events, ({ queue, jobId }) => `job ${jobId} of queue ${queue}`);
  return Array.from(byJob, ([job, all]) => {
    // A job passes through this state on its way to most others.
    const told = all.filter(({ event }) => event !== 'waiting' || all.length === 1);
    return `${job} ${joinWithAnd(told.map(phraseOf))}`;
  }).join('; ');
}

function phraseOf({ queue, event, name = queue, failedReason }: JobEvent): string {
  const phrase = phrases.get(event) ?? `is ${event}`;
  if (failedReason !== undefined) return `${phrase} (${failedReason})`;
  return name === queue ? phrase : `${phrase} as "${name}"`;
}

/** Whether a job has left its usual course. */
export const isSetback = ({ event }: JobEvent): boolean => ['stalled', 'failed'].includes(event);
