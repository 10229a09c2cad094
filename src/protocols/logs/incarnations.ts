/**
 * The lives of a process that a crash makes forget everything but their number. Requests of different lives must
 * differ: servers answer a number that they know with what they answered before, and execute nothing.
 */
/** What such a process has on its disk: the number of a life, forced before anything is sent in it. */
export type IncarnationRecord = number;

/** The number of the life that begins with a restart. The first life writes nothing, since none is before it. */
export function nextIncarnation(records: readonly IncarnationRecord[]): number {
  return (records.at(-1) ?? 1) + 1;
}

/** What a client begins with at first, and after each crash. */
export const withIncarnations = <Input extends object>(input: Input) => ({
  input,
  recover: (records: readonly IncarnationRecord[]) => ({
    ...input,
    life: nextIncarnation(records),
  }),
});

/** More requests than a client makes in one life. */
const serialsPerIncarnation = 1_000_000_000;

/** The number before the first request of a life, for clients whose requests are identified by one number alone. */
export function serialBefore(life: number): number {
  return (life - 1) * serialsPerIncarnation;
}
