/** The checks on side effects that all front ends share: duplicates, missing compensation and the user's invariants. */
import { isUserError, UserError } from '../model/data/errors.ts';
import { isReadingVerb, namedCompensations, wordsOf } from '../workflows/checks/pairs.ts';
import type { Defect } from './program.ts';
import type { EffectCounts, ResolvedSamples } from './samples.ts';

/** Ghost state that tracks the program's external side effects. It is plain data, and part of a state's key. */
export interface Ledger {
  /** Calls that took effect but whose response the program has not received, each as its name and input. */
  readonly unconfirmed: readonly (readonly [name: string, input: string])[];
  /** Calls that took effect, and whose compensation has not been tried since. */
  readonly uncompensated: readonly string[];
  readonly counts: EffectCounts;
}

export const emptyLedger: Ledger = { unconfirmed: [], uncompensated: [], counts: {} };

export class EffectRules {
  /** The compensations of each call that has any. Any one of them is enough. */
  readonly compensations: ReadonlyMap<string, readonly string[]>;
  readonly #compensationNames: ReadonlySet<string>;
  readonly #samples: ResolvedSamples;

  constructor(calls: readonly string[], samples: ResolvedSamples) {
    const shared = [...(samples.shared?.compensations ?? [])].filter(([name]) =>
      calls.includes(name),
    );
    this.compensations = new Map([
      ...namedCompensations(calls),
      ...shared,
      ...samples.compensations,
    ]);
    this.#compensationNames = new Set([...this.compensations.values()].flat());
    this.#samples = samples;
  }

  /** Whether a call can safely be repeated: it is declared idempotent, or its name suggests that it only reads. */
  isIdempotent(name: string): boolean {
    const { idempotent, effects, shared } = this.#samples;
    if (idempotent.includes(name) || shared?.idempotent?.includes(name)) return true;
    const [verb, secondWord] = wordsOf(name);
    if (verb === 'check' && (secondWord === 'out' || secondWord === 'in')) return false;
    return !effects.includes(name) && (isReadingVerb(verb) || verb === 'load');
  }

  /**
   * Whether the search should try losing this call's response after the call takes effect: only if that can affect a
   * check. One unconfirmed call per execution is enough to find every duplicate effect, so further ones would only
   * multiply the states.
   */
  mayLoseResponse(ledger: Ledger, name: string): boolean {
    if (this.compensations.has(name) || this.#samples.effects.includes(name)) return true;
    return !this.isIdempotent(name) && ledger.unconfirmed.length === 0;
  }

  /**
   * Records that a call takes effect, and reports a duplicate. With `isConfirmed`, the program receives the response in
   * the same step, so a later identical call counts as intended.
   */
  takeEffect(
    ledger: Ledger,
    name: string,
    input: string,
    isConfirmed: boolean,
  ): { readonly ledger: Ledger; readonly defects: readonly Defect[] } {
    const isRepeated = ledger.unconfirmed.some((call) => call[0] === name && call[1] === input);
    const isIdempotent = this.isIdempotent(name);
    const { unconfirmed, uncompensated, counts } = this.recordAttempt(
      this.confirm(ledger, name, input),
      name,
    );
    const isCounted = this.#samples.effects.includes(name) && !(isRepeated && isIdempotent);
    const tracksUnconfirmed =
      !isConfirmed && (!isIdempotent || this.#samples.effects.includes(name));
    return {
      ledger: {
        unconfirmed: tracksUnconfirmed
          ? [...unconfirmed, [name, input] as const].sort()
          : unconfirmed,
        uncompensated: this.compensations.has(name)
          ? [...new Set([...uncompensated, name])].sort()
          : uncompensated,
        counts: isCounted ? this.#counts(counts, name) : counts,
      },
      defects: isRepeated && !isIdempotent ? [duplicateEffectDefect(name)] : [],
    };
  }

  /** Records that the program has received the response of a call that took effect earlier. */
  confirm(ledger: Ledger, name: string, input: string): Ledger {
    const unconfirmed = ledger.unconfirmed.filter((call) => call[0] !== name || call[1] !== input);
    return { ...ledger, unconfirmed };
  }

  /** Records an attempted compensation. An attempt is enough, since the program cannot control whether it succeeds. */
  recordAttempt(ledger: Ledger, name: string): Ledger {
    if (!this.#compensationNames.has(name)) return ledger;
    const isStillUncompensated = (call: string): boolean =>
      !this.compensations.get(call)?.includes(name);
    return {
      unconfirmed: ledger.unconfirmed.filter(([call]) => isStillUncompensated(call)),
      uncompensated: ledger.uncompensated.filter(isStillUncompensated),
      counts: ledger.counts,
    };
  }

  /** The defects to report when an execution fails: one for each call that is still uncompensated. */
  defectsAtFailure({ uncompensated }: Ledger): readonly Defect[] {
    return uncompensated.map((name) => {
      const compensationNames = this.compensations.get(name)?.join(' or ');
      return {
        rule: 'missing-compensation',
        subject: name,
        what: `the workflow fails after ${name} has taken effect, without running ${compensationNames}`,
        fix: `run ${compensationNames} on this path; a call that failed or timed out may have taken effect, too`,
      };
    });
  }

  /** One defect for each of the user's invariants that `state` violates. */
  violations(ledger: Ledger, state: unknown): readonly Defect[] {
    const { invariants } = this.#samples;
    if (invariants.size === 0) return [];
    const effects = new Proxy(this.#counts(ledger.counts), {
      get(counts, name) {
        if (typeof name === 'symbol' || name in counts) return counts[name as string];
        throw new UserError(`it reads effects.${name}; add effects: ['${name}'] to the samples`);
      },
    });
    return [...invariants].flatMap(([name, holds]): Defect[] => {
      let result: unknown;
      try {
        result = holds(state, effects);
      } catch (error) {
        const reason = isUserError(error) ? error.message : `it throws ${String(error)}`;
        throw new UserError(`the invariant "${name}" cannot be evaluated: ${reason}`);
      }
      if (typeof result !== 'boolean')
        throw new UserError(
          `the invariant "${name}" returns ${String(result)}; it must return true or false`,
        );
      const what = `the invariant "${name}" is violated`;
      return result ? [] : [{ rule: 'invariant', subject: name, what }];
    });
  }

  /**
   * Returns the count of every call in `effects`, in a fixed order. Adds 1 to the count of `incrementedName`; counts
   * saturate at 2.
   */
  #counts(counts: EffectCounts, incrementedName?: string): EffectCounts {
    const count = (name: string): number =>
      Math.min(
        2,
        (Object.hasOwn(counts, name) ? (counts[name] ?? 0) : 0) + Number(name === incrementedName),
      );
    return Object.fromEntries(this.#samples.effects.map((name) => [name, count(name)]));
  }
}

const duplicateEffectDefect = (name: string): Defect => ({
  rule: 'duplicate-effect',
  subject: name,
  what: `${name} can take effect twice with the same input`,
  fix: 'make it idempotent, for example with an idempotency key, and list it under "idempotent" in the samples',
});
