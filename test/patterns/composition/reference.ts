/**
 * A second interpreter of compositions, written only from the rules of docs/semantics.md, section 16.3: a recursive
 * function over the tree and a time-ordered queue of responses, without a statechart.
 */
import type { Composition, CompositionError } from '../../../src/patterns/composition/index.ts';

/** A service's response to an input, and its delay. */
export type Behaviour = (
  service: string,
  input: unknown,
) => { readonly ms: number } & ({ readonly output: unknown } | { readonly error: string });

export interface Observed {
  readonly result: { readonly output: unknown } | { readonly error: CompositionError } | 'none';
  readonly endedAtMs: number;
  /** Every call in the order in which they were made. */
  readonly calls: readonly {
    readonly key: string;
    readonly service: string;
    readonly input: unknown;
    readonly atMs: number;
  }[];
  /** The keys of the cancelled calls, sorted. */
  readonly cancelled: readonly string[];
}

type Continuation<T> = (value: T) => void;
/** The work in progress in a part, with the cancellation handler of each piece. */
type Scope = Set<() => void>;

export function interpret(plan: Composition, data: unknown, behaviour: Behaviour): Observed {
  let now = 0;
  let serial = 0;
  let agenda: { readonly at: number; readonly serial: number; readonly run: () => void }[] = [];
  // The items of a forEach start after the current step, and their completions are separate, later events.
  const pendingStarts: (() => void)[] = [];
  const local: (() => void)[] = [];
  const calls: Observed['calls'][number][] = [];
  const cancelled: string[] = [];
  let result: Observed['result'] = 'none';
  let endedAtMs = 0;

  const schedule = (
    ms: number,
    scope: Scope,
    input: (() => void) | undefined,
    callback: () => void,
  ) => {
    const entry = {
      at: now + Math.round(ms * 1000),
      serial: serial++,
      run: () => {
        scope.delete(cancel);
        callback();
      },
    };
    const cancel = () => {
      agenda = agenda.filter((item) => item !== entry);
      input?.();
    };
    scope.add(cancel);
    agenda.push(entry);
  };

  const cancelAll = (scope: Scope) => {
    for (const cancel of [...scope]) cancel();
    scope.clear();
  };

  const evaluate = (
    part: Composition,
    x: unknown,
    key: string,
    scope: Scope,
    result: Continuation<unknown>,
    failed: Continuation<CompositionError>,
  ): void => {
    const d = x as never;
    switch (part.kind) {
      case 'task': {
        const input = part.input === undefined ? x : part.input(d);
        calls.push({ key, service: part.service, input, atMs: now / 1000 });
        const end = behaviour(part.service, input);
        schedule(
          end.ms,
          scope,
          () => cancelled.push(key),
          () => {
            if ('error' in end) failed(end.error);
            else
              result(part.output === undefined ? end.output : part.output(end.output as never, d));
          },
        );
        return;
      }
      case 'compute':
        return result(part.output(d));
      case 'wait': {
        const distribution = typeof part.delay === 'function' ? part.delay(d) : part.delay;
        if (distribution.kind !== 'constant')
          throw new Error('only constant waits have a known end');
        return schedule(distribution.ms, scope, undefined, () => result(x));
      }
      case 'fail':
        return failed(typeof part.error === 'function' ? part.error(d) : part.error);
      case 'sequence': {
        const step = (index: number, data: unknown): void => {
          const next = part.steps[index];
          if (next === undefined) return result(data);
          evaluate(
            next,
            data,
            `${key}.${index + 1}`,
            scope,
            (value) => step(index + 1, value),
            failed,
          );
        };
        return step(0, x);
      }
      case 'choice': {
        const found = part.rules.findIndex(({ when }) => when(d));
        const chosen = found < 0 ? part.otherwise : part.rules[found]?.part;
        if (chosen === undefined) return failed('no-choice');
        const number = found < 0 ? part.rules.length + 1 : found + 1;
        return evaluate(chosen, x, `${key}.${number}`, scope, result, failed);
      }
      case 'loop': {
        const round = (rounds: number, data: unknown): void => {
          if (!part.while(data as never, rounds)) return result(data);
          if (rounds === part.atMost) return failed('too-many-rounds');
          const next = (value: unknown) => round(rounds + 1, value);
          evaluate(part.body, data, `${key}.#${rounds + 1}`, scope, next, failed);
        };
        return round(0, x);
      }
      case 'attempt': {
        const onError = (error: CompositionError): void => {
          const name = typeof error === 'string' ? error : 'all-failed';
          const found = part.catchers.findIndex(({ errors }) => errors?.includes(name) ?? true);
          const handler = part.catchers[found]?.handler;
          if (handler === undefined) return failed(error);
          evaluate(handler, { error, input: x }, `${key}.${found + 2}`, scope, result, failed);
        };
        return evaluate(part.body, x, `${key}.1`, scope, result, onError);
      }
      case 'parallel':
      case 'race': {
        const isRace = part.kind === 'race';
        const results: unknown[] = [];
        const inner: Scope = new Set();
        const cancel = () => cancelAll(inner);
        scope.add(cancel);
        let isFinished = false;
        let remaining = part.branches.length;
        const finish = (callback: () => void) => {
          isFinished = true;
          scope.delete(cancel);
          cancel();
          callback();
        };
        if (remaining === 0) return finish(() => result([]));
        const succeed = (value: unknown) => finish(() => result(value));
        const fail = (error: CompositionError) => finish(() => failed(error));
        const recordResult = (index: number, callback: () => void) => (end: unknown) => {
          results[index] = end;
          remaining--;
          if (remaining === 0) finish(callback);
        };
        for (const [index, branch] of part.branches.entries()) {
          if (isFinished) return;
          const all = isRace ? () => failed(results as CompositionError[]) : () => result(results);
          const note = recordResult(index, all);
          evaluate(
            branch,
            x,
            `${key}.${index + 1}`,
            inner,
            isRace ? succeed : note,
            isRace ? note : fail,
          );
        }
        return;
      }
      case 'forEach': {
        const items = part.items(d);
        if (items.length === 0) return result([]);
        const outputs: unknown[] = [];
        const running = new Map<number, Scope>();
        let next = 0;
        let ended = 0;
        let isFinished = false;
        const cancel = () => {
          isFinished = true;
          for (const one of running.values()) local.push(() => cancelAll(one));
        };
        const finish = (callback: () => void) => {
          scope.delete(cancel);
          cancel();
          callback();
        };
        const start = (): void => {
          const limit = part.concurrency === 0 ? items.length : part.concurrency;
          while (next < items.length && running.size < limit) {
            const index = next++;
            const childScope: Scope = new Set();
            running.set(index, childScope);
            const end = (callback: () => void) => () =>
              local.push(() => {
                if (isFinished) return;
                running.delete(index);
                callback();
              });
            const single = part.body.kind === 'sequence' ? '' : '.1';
            const itemKey = `${key}.${index}:${single}`;
            pendingStarts.push(() =>
              evaluate(
                part.body,
                items[index],
                itemKey,
                childScope,
                (value) =>
                  end(() => {
                    outputs[index] = value;
                    if (++ended === items.length) finish(() => result(outputs));
                    else start();
                  })(),
                (error) => end(() => finish(() => failed(error)))(),
              ),
            );
          }
        };
        scope.add(cancel);
        return start();
      }
    }
  };

  const drain = () => {
    for (;;) {
      const next = pendingStarts.shift() ?? local.shift();
      if (next === undefined) return;
      next();
    }
  };

  const results = (end: Observed['result']) => {
    result = end;
    endedAtMs = now / 1000;
  };
  const first = plan.kind === 'sequence' ? '' : '.1';
  evaluate(
    plan,
    data,
    first,
    new Set(),
    (output) => results({ output }),
    (error) => results({ error }),
  );
  drain();
  for (;;) {
    const [next] = agenda.sort((a, b) => a.at - b.at || a.serial - b.serial);
    if (next === undefined) break;
    agenda = agenda.filter((item) => item !== next);
    now = next.at;
    next.run();
    drain();
  }
  const normalizeKey = (key: string) => key.replaceAll(':.', ':').replace(/^\./, '');
  return {
    result,
    endedAtMs,
    calls: calls.map((call) => ({ ...call, key: normalizeKey(call.key) })),
    cancelled: cancelled.map(normalizeKey).sort(),
  };
}
