/** The clock of the `Temporal` API, which Node has by default from version 26. */

interface TemporalApi {
  readonly Now: Record<string, unknown> & { zonedDateTimeISO(): unknown };
  readonly Instant: new (
    nanoseconds: bigint,
  ) => {
    toZonedDateTimeISO(
      zone: unknown,
    ): Record<`toPlain${'DateTime' | 'Date' | 'Time'}`, () => unknown>;
  };
}

/** The functions of `Temporal.Now` that read the clock. */
export const temporalClockNames = [
  'instant',
  'zonedDateTimeISO',
  'plainDateTimeISO',
  'plainDateISO',
  'plainTimeISO',
] as const;

export const temporalOf = (global: object) => (global as { Temporal?: TemporalApi }).Temporal;

/** Replacements for those functions that read `nowMs` instead. */
export function temporalClock(
  { Now, Instant }: TemporalApi,
  nowMs: () => number,
): Record<(typeof temporalClockNames)[number], (zone?: unknown) => unknown> {
  const instant = () => new Instant(BigInt(nowMs()) * 1_000_000n);
  // A zoned time stands for its zone.
  const localZone = Now.zonedDateTimeISO();
  const zoned = (zone = localZone) => instant().toZonedDateTimeISO(zone);
  return {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
}
