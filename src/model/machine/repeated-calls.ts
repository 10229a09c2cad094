/**
 * Purity checks for user-supplied functions: observers, `recover` and predicates. A result may depend only on the
 * arguments; otherwise a check could skip states and wrongly report `holds`. As with steps (repeated-step.ts),
 * repeating some calls detects most impure functions.
 */
import { describeDifference, isMutationError, serialize } from '../data/differences.ts';
import { UserError } from '../data/errors.ts';
import { withoutSideEffects } from './purity.ts';

/** Whether the n-th call is repeated: true for powers of two. */
export function shouldRepeatCall(callNumber: number): boolean {
  return (callNumber & (callNumber - 1)) === 0;
}

/**
 * Wraps a function so that it throws a {@link UserError} if it mutates its arguments or returns different results for
 * the same ones. `name` names its result in the message, and `hint` is the suggested fix.
 */
export function withPurityCheck<A extends readonly unknown[], R>(
  callback: (...args: A) => R,
  { what, name, hint }: { readonly what: string; readonly name: string; readonly hint: string },
): (...args: A) => R {
  let calls = 0;
  const mutationError = (detail = ''): UserError =>
    new UserError(
      `${what} mutates its arguments${detail}, which other states share; ${hint}`,
      'invalid-machine',
    );
  const resultOf = (args: A): R => {
    try {
      return callback(...args);
    } catch (error) {
      throw isMutationError(error) ? mutationError() : error;
    }
  };
  return (...args) => {
    if (!shouldRepeatCall(++calls)) return resultOf(args);
    return withoutSideEffects(() => {
      const serializedArgs = args.map(serialize);
      const result = resultOf(args);
      for (const [index, argument] of args.entries()) {
        const changed = describeDifference('it', serializedArgs[index], serialize(argument));
        if (changed !== undefined) throw mutationError(` (${changed})`);
      }
      const firstResult = serialize(result);
      const difference = describeDifference(name, firstResult, serialize(callback(...args)));
      if (difference === undefined) return result;
      throw new UserError(
        `${what} returns different results for the same arguments (${difference}), so it depends on something outside; ${hint}`,
        'invalid-machine',
      );
    });
  };
}

/** The error for a predicate that returns different results for the same state. */
export function impurePredicateError(label: string, firstResult: boolean): UserError {
  return new UserError(
    `${label} returns ${firstResult} and then ${!firstResult} for the same state, so it depends on something outside; keep history with \`observe\`, or compare two states with \`transition\``,
    'invalid-machine',
  );
}

/**
 * Wraps a predicate so that it throws a {@link UserError} if a repeated call returns a different result. Calls 1, 2, 4,
 * 8, ... are repeated immediately, and each time the very first call is repeated too.
 */
export function purePredicate<A, B = void>(
  predicate: (first: A, second: B) => boolean,
  label: string,
): (first: A, second: B) => boolean {
  let calls = 0;
  let repeatFirstCall: (() => void) | undefined;
  const assertSameResult = (result: boolean, first: A, second: B): void => {
    if (predicate(first, second) !== result) throw impurePredicateError(label, result);
  };
  const callTwice = (first: A, second: B): boolean =>
    withoutSideEffects(() => {
      const result = predicate(first, second);
      assertSameResult(result, first, second);
      if (repeatFirstCall === undefined)
        repeatFirstCall = () => assertSameResult(result, first, second);
      else repeatFirstCall();
      return result;
    });
  // Two fixed parameters, because rest parameters would allocate an array in each call.
  return (first, second) => (shouldRepeatCall(++calls) ? callTwice : predicate)(first, second);
}
