/**
 * Executes the steps of one real node. Its state cannot be copied, so the model holds only a hash of the inputs so far,
 * its *history*. A step from another history than the thread's begins with a replay, whose outputs must be the same.
 */
import { hash } from 'node:crypto';
import type { Input, Output } from './protocol.ts';
import { adoptedSettings, perRegionalSettings } from './regional-settings.ts';
import { Thread } from './thread.ts';

/** The history before the first step. */
export const emptyHistory = '';

interface Step {
  readonly parent: string;
  readonly input: string;
  readonly output: string;
}

/** The steps of earlier runs. Each time that it has taken in `maxCharacters`, it drops those that were not used meanwhile. */
export class StepCache {
  readonly #maxCharacters: number;
  #recent = new Map<string, Step>();
  #older = new Map<string, Step>();
  #characters = 0;

  constructor(maxCharacters: number) {
    this.#maxCharacters = maxCharacters;
  }

  get(history: string): Step | undefined {
    return this.#recent.get(history) ?? this.#older.get(history);
  }

  add(history: string, step: Step): void {
    if (this.#recent.has(history)) return;
    this.#recent.set(history, step);
    this.#characters += step.input.length + step.output.length;
    if (this.#characters > this.#maxCharacters)
      [this.#older, this.#recent, this.#characters] = [this.#recent, new Map(), 0];
  }
}

interface ThreadState {
  /** The steps since `forget`, by the history that they lead to. The simulator computes some steps twice. */
  readonly steps: Map<string, Step>;
  /** The inputs of each set-up program, for a thread that starts again. */
  readonly kept: (readonly string[])[];
  thread?: Thread | undefined;
  liveHistory?: string | undefined;
}

export class Executor {
  /** While it is set, a step that an earlier run has taken is executed only if a new step follows it. */
  cache: StepCache | undefined;
  /** While it is set, it collects the history after each step. */
  visited: Set<string> | undefined;
  readonly #module: URL;
  readonly #definition: object;
  readonly #state = perRegionalSettings((): ThreadState => ({ steps: new Map(), kept: [] }));
  #difference: string | undefined;

  constructor(module: URL, definition: object) {
    this.#module = module;
    this.#definition = definition;
  }

  /** Starts the thread, if it does not run yet. Throws a UserError if the program or the schema cannot be loaded. */
  start(): Thread {
    const running = this.#state().thread;
    if (running !== undefined) return running;
    const thread = new Thread(this.#module, { ...this.#definition, ...adoptedSettings() });
    for (const inputs of this.#state().kept) {
      for (const [index, input] of inputs.entries())
        thread.call({ type: 'step', input, isFirst: index === 0 });
      thread.call({ type: 'keep' });
    }
    this.#state().thread = thread;
    return thread;
  }

  /** The executor of the same definition whose data a set-up with this key fills. */
  afterSetUp(key: string): Executor {
    return executorOf(this.#module, this.#definition, key);
  }

  /** Makes the data after the recorded steps, which had no crash, the start of all later runs. */
  keep(): void {
    this.start().call({ type: 'keep' });
    this.#state().kept.push([...this.#state().steps.values()].map(({ input }) => input));
    this.forget();
  }

  step(parent: string, event: Input): { readonly history: string; readonly output: Output } {
    const input = JSON.stringify(event);
    const history = hash('sha1', parent + input, 'base64url').slice(0, 16);
    let step = this.#state().steps.get(history) ?? this.cache?.get(history);
    if (step === undefined) {
      this.#moveTo(parent);
      step = { parent, input, output: this.#execute(parent, input, history) };
    }
    this.#state().steps.set(history, step);
    this.cache?.add(history, step);
    this.visited?.add(history);
    return { history, output: JSON.parse(step.output) as Output };
  }

  /** Executes all recorded steps again, including those of crashed incarnations. */
  repeat(): void {
    const parents = new Set([...this.#state().steps.values()].map(({ parent }) => parent));
    for (const history of this.#state().steps.keys()) {
      if (parents.has(history)) continue;
      this.#state().liveHistory = undefined;
      this.#moveTo(history);
    }
  }

  /** The outputs of recorded steps. With `isDetailed`, they are executed again for a trace. */
  outputsOf(histories: Iterable<string>, isDetailed: boolean): Output[] {
    if (isDetailed) this.#state().liveHistory = undefined;
    return [...histories].flatMap((history) => {
      const step = this.#state().steps.get(history);
      if (step === undefined) return [];
      if (!isDetailed) return JSON.parse(step.output) as Output;
      this.#moveTo(step.parent);
      const input = JSON.stringify({ ...JSON.parse(step.input), isDetailed });
      return JSON.parse(this.#execute(step.parent, input, history)) as Output;
    });
  }

  /** The uncontrolled sources that the node has used since it last started. */
  suspects(): string {
    return this.#state().thread?.call({ type: 'suspects' }) ?? '';
  }

  /** Drops the recorded steps, so that the next run executes anew. Returns the first difference in a replay. */
  forget(): string | undefined {
    const difference = this.#difference;
    this.#state().steps.clear();
    this.#state().liveHistory = undefined;
    this.#difference = undefined;
    return difference;
  }

  #moveTo(target: string): void {
    const path: (readonly [history: string, step: Step])[] = [];
    for (let history = target; history !== emptyHistory && history !== this.#state().liveHistory;) {
      const step = this.#state().steps.get(history);
      if (step === undefined)
        throw new Error(
          'invariant broken: a real node cannot continue from a state of an earlier run',
        );
      path.push([history, step]);
      history = step.parent;
    }
    for (const [history, { parent, input, output }] of path.reverse()) {
      const repeated = this.#execute(parent, input, history);
      if (repeated !== output) this.#difference ??= describeDifference(output, repeated);
    }
  }

  #execute(parent: string, input: string, history: string): string {
    this.#state().liveHistory = undefined;
    try {
      const output = this.start().call({ type: 'step', input, isFirst: parent === emptyHistory });
      this.#state().liveHistory = history;
      return output;
    } catch (error) {
      this.#state().thread = undefined;
      throw error;
    }
  }
}

/** It quotes no data, which may be a credential. */
function describeDifference(...outputs: readonly string[]): string {
  const [first = [], second = []] = outputs.map((text) => (JSON.parse(text) as Output).actions);
  const action =
    first.find((one, at) => JSON.stringify(one) !== JSON.stringify(second[at])) ??
    second[first.length];
  if (action?.type === 'write') return `different messages ("${action.label}")`;
  if (action?.type !== 'mark') return 'different timers, connections or file calls';
  return action.name === 'log' ? 'different log lines' : 'different results';
}

const executors = new Map<string, Executor>();

/** The executor of a definition. Systems and their variants share it, and with it the thread and the database server. */
export function executorOf(module: URL, definition: object, setUp = ''): Executor {
  const key = JSON.stringify([module, definition, setUp]);
  const executor = executors.get(key) ?? new Executor(module, definition);
  executors.set(key, executor);
  return executor;
}
