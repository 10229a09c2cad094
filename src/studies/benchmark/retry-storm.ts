/** Ends a run under load in which retries feed the backlog that causes them. Its cost would grow without a bound. */
import { UserError } from '../../model/data/errors.ts';

const maxFactor = 20;

export class RetryStorm extends UserError {
  constructor() {
    super(
      `retry storm: its callers send their requests over ${maxFactor} times as often as without load`,
      'unsupported',
    );
  }
}

/** Counts the first message of each open request and its repeats, against those of `count` requests like the ones in the warm-up. */
export function stormGuard(warmUps: number, count: number) {
  const firstTypes = new Map<object, string>();
  let [early, measured] = [0, 0];
  return (request: { readonly isWarmUp: boolean } | undefined, type: string): void => {
    if (request === undefined) return;
    if (!firstTypes.has(request)) firstTypes.set(request, type);
    if (firstTypes.get(request) !== type) return;
    if (request.isWarmUp) early++;
    else if (++measured > maxFactor * count * Math.max(1, early / warmUps)) throw new RetryStorm();
  };
}
