/** The timeouts that run in virtual time. The server keeps them under the prefix `counterpoint.`, where they do nothing. */

export const virtualTimeouts = {
  lock_timeout: '0',
  statement_timeout: '0',
  deadlock_timeout: '1s',
  idle_in_transaction_session_timeout: '0',
} as const;

export type Timeouts = Readonly<Record<keyof typeof virtualTimeouts, string>>;

export const isTimeout = (name: string): name is keyof Timeouts =>
  Object.hasOwn(virtualTimeouts, name);

/** From the largest to the smallest. */
const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
  ['ms', 1],
  ['us', 0.001],
] as const;

/** The value in ms, as section 20.1.1 of PostgreSQL's manual reads it, or NaN if it is invalid. */
function parse(setting: string): number {
  const [, amount = 'none', unit] =
    /^\s*\+?(0[xX][\da-fA-F]+|-?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)\s*([a-z]+)?\s*$/.exec(
      setting,
    ) ?? [];
  const index = units.findIndex(([name]) => name === (unit ?? 'ms'));
  const number = Number(/^0\d+$/.test(amount) ? `0o${amount}` : amount);
  // A fraction is first rounded to the next smaller unit.
  const grain = unit === undefined ? 1 : (units[index + 1]?.[1] ?? 1);
  const ms = roundToEven(roundToEven((number * (units[index]?.[1] ?? Number.NaN)) / grain) * grain);
  return ms >= 0 && ms < 2 ** 31 ? ms : Number.NaN;
}

const roundToEven = (value: number): number =>
  value % 1 === 0.5 ? 2 * Math.round(value / 2) : Math.round(value);

/** The value of a timeout setting in ms, or infinity if it is off. */
export const timeoutMs = (setting: string): number => parse(setting) || Infinity;

/** The value as SHOW prints it, or undefined if the server would reject it. */
export function shownTimeout(setting: string): string | undefined {
  const ms = parse(setting);
  if (ms === 0) return '0';
  const unit = units.find(([, size]) => ms % size === 0);
  return unit && `${ms / unit[1]}${unit[0]}`;
}
