/** Ends a run under load in which retries feed the backlog that causes them. Its cost would grow without a bound. */
import { UserError } from '../../model/data/errors.ts';

const maxFactor = 20;

export class RetryStorm extends UserError {
  constructor() {
    super(
      `retry storm: its callers send over ${maxFactor} times as many messages as without load`,
      'unsupported',
    );
  }
}

/** Counts the messages of callers that have a request open, against those of `count` requests like the ones in the warm-up. */
export function stormGuard(warmUps: number, count: number): (isWarmUp: boolean) => void {
  let [early, measured] = [0, 0];
  return (isWarmUp) => {
    if (isWarmUp) early++;
    else if (++measured > maxFactor * count * Math.max(1, early / warmUps)) throw new RetryStorm();
  };
}
