/** The smaller model of a design with components, which the sets search first; see README.md. */
import type { Result } from '../../model/data/call-data.ts';
import type { Property } from '../../model/system/property.ts';
import type { Call, CallModel, Position, ServiceModel } from '../../patterns/calls/model.ts';
import { type Reduction, Refined } from '../../patterns/calls/reduction.ts';
import { dataKey, requestKey } from '../../patterns/calls/semantics/caller-state.ts';
import { reroutes } from '../../patterns/calls/semantics/routes.ts';
import { serviceTable } from '../../patterns/calls/service-tables.ts';
import type { Parts } from '../design.ts';
import { type Guesses, withMergedHistories } from './futures.ts';
import { PredicateGuard } from './predicates.ts';
import { queueWithReceipts, withoutReceipts } from './queue-model.ts';
import { Programs } from './receipts.ts';

/** Undefined if nothing is to be gained. Without a queue or a database, programs have few histories. */
export function reductionOf(model: CallModel, parts: Parts): Reduction | undefined {
  const services = Object.values(parts.services);
  const queues = services.flatMap(({ name, isStandardQueue }) => (isStandardQueue ? name : []));
  // A request to a handler or to another target is built from the key of its step.
  const needsKeys =
    model.services.some(({ isPool }) => isPool) ||
    Object.values(parts.stacks).some(({ policies }) => policies.some(reroutes));
  const merges = !needsKeys && services.some(({ readsCaller }) => readsCaller !== undefined);
  return merges || queues.length > 0 ? new DesignReduction(model, queues, merges) : undefined;
}

/** Each wrong guess starts a search again. After so many, histories are no longer merged. */
const maxWrongGuesses = 12;

export class DesignReduction implements Reduction {
  readonly #original: CallModel;
  readonly #queues: readonly string[];
  readonly #programs: Programs;
  readonly #guard: PredicateGuard;
  readonly #firstMembers = new WeakMap<Position, Position>();
  /** By the keys of the request and of the response. */
  readonly #responses = new Map<string, Map<string, Result>>();
  #guessesLeft: number;
  #withReceipts: CallModel | undefined;
  #model: CallModel | undefined;

  /** `queues` are those whose messages lose their identity. */
  constructor(original: CallModel, queues: readonly string[], mergesHistories: boolean) {
    this.#original = original;
    this.#queues = queues;
    this.#programs = new Programs(queues);
    this.#guard = new PredicateGuard(queues);
    this.#guessesLeft = mergesHistories ? maxWrongGuesses : 0;
  }

  get model(): CallModel {
    this.#withReceipts ??= this.#queues.length > 0 ? this.#withoutIds() : this.#original;
    this.#model ??= this.#guessesLeft > 0 ? this.#merged(this.#withReceipts) : this.#withReceipts;
    return this.#model;
  }

  propertyOf(property: Property<unknown>): Property<unknown> {
    return this.#queues.length > 0 ? this.#guard.property(property) : property;
  }

  originalOf(position: Position): Position {
    return this.#programs.originalOf(this.#firstMembers.get(position) ?? position);
  }

  outlineOf({ id }: ServiceModel, state: unknown): unknown {
    return this.#queues.includes(id) ? withoutReceipts(state) : state;
  }

  #withoutIds(): CallModel {
    const [model, programs, guard] = [this.#original, this.#programs, this.#guard];
    return {
      ...model,
      services: model.services.map((service) =>
        this.#queues.includes(service.id)
          ? queueWithReceipts(service, (highest) => programs.allowIds(service.id, highest))
          : service,
      ),
      callers: model.callers.map((caller) => programs.withReceipts(caller)),
      view: (visible) => guard.view(model.view(visible)),
      constraint: model.constraint && guard.ofState(model.constraint),
    };
  }

  #merged(model: CallModel): CallModel {
    const lists = new Map<string, readonly Result[]>();
    const guesses: Guesses = {
      responsesTo: (call) => {
        const list = lists.get(requestKey(call)) ?? this.#knownResponses(model, call);
        lists.set(requestKey(call), list);
        return list;
      },
      onMerged: (merged, member) => this.#firstMembers.set(merged, member),
      onResponse: (call, result) => this.#learn(call, result),
      onWrongGuess: () => {
        this.#guessesLeft--;
        this.#model = undefined;
        throw new Refined();
      },
    };
    return {
      ...model,
      callers: model.callers.map((caller) => withMergedHistories(caller, guesses)),
    };
  }

  /** The earlier searches of the check have seen most responses. */
  #knownResponses({ services }: CallModel, call: Call): readonly Result[] {
    const service = services.find(({ id }) => id === call.service.id) as ServiceModel;
    for (const result of serviceTable(service).resultsOf(call))
      this.#learn(call, 'error' in result ? result : { output: result.output });
    return [...this.#learn(call, { error: 'timeout' }).values()];
  }

  #learn(call: Call, result: Result): ReadonlyMap<string, Result> {
    const results = this.#responses.get(requestKey(call)) ?? new Map<string, Result>();
    this.#responses.set(requestKey(call), results.set(dataKey(result), result));
    return results;
  }
}
