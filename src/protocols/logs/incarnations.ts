/**
 * Incarnation numbers, for a process that persists nothing else. Requests of different incarnations must differ,
 * because a server responds to a known request number from its cache without executing anything.
 */
/** The process's only record: its incarnation number, forced before it sends anything. */
export type IncarnationRecord = number;

/** The incarnation number after a restart. The first incarnation writes no record. */
export function nextIncarnation(records: readonly IncarnationRecord[]): number {
  return (records.at(-1) ?? 1) + 1;
}

/** The input of a client at its first start and after each crash. */
export const withIncarnations = <Input extends object>(input: Input) => ({
  input,
  recover: (records: readonly IncarnationRecord[]) => ({
    ...input,
    life: nextIncarnation(records),
  }),
});

/** The range of serial numbers per incarnation. It exceeds the number of requests that a client can make. */
const serialsPerIncarnation = 1_000_000_000;

/**
 * The base of an incarnation's serial numbers: its first request uses the next number. For clients that identify a
 * request by its serial number alone.
 */
export function serialBefore(incarnation: number): number {
  return (incarnation - 1) * serialsPerIncarnation;
}
