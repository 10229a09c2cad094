/** The functions that instrumented code calls. Each returns its first argument, unless it finds a mistake. */
import { isGenerator, isRunningBody, isStep, keepForLater, observeCalls } from '../steps.ts';
import { probesName } from './markers.ts';
import { overlap } from './outer-names.ts';
import { mistake, outerVariableAdvice, runningOwner } from './user-code.ts';

/** Lets instrumented code report to this copy of the package. */
export function installProbes(): void {
  Object.defineProperty(globalThis, probesName, { value: probes, configurable: true });
}

const probes = { kept, dropped, dropping, accessed };

/** Code may drop steps that it has stored before, as `compensations.pop()` does. */
const stored = new WeakSet<object>();

function kept<T>(value: T): T {
  if (!isRunningBody()) return value;
  for (const steps of stepsIn(value)) {
    stored.add(steps);
    keepForLater(steps);
  }
  return value;
}

function dropped<T>(value: T, subject: string): T {
  if (!isRunningBody() || !stepsIn(value).some(isForgotten)) return value;
  throw Array.isArray(value)
    ? forgotten(`the calls in the list from ${subject}`, 'write yield* all(...) around the list')
    : forgotten(subject);
}

/** Stands for the receiver of a method such as `forEach`. One that the design has written may run its callback's steps. */
function dropping(receiver: unknown, method: string): unknown {
  if (!isRunningBody()) return receiver;
  const prototype = Object.getPrototypeOf(receiver ?? {});
  if (![Array, Set, Map].some((type) => type.prototype === prototype)) return receiver;
  return {
    [method]: (callback: (...inputs: unknown[]) => unknown, self: unknown) =>
      Object(receiver)[method]((...inputs: unknown[]) => {
        const result = callback.apply(self, inputs);
        if (!stepsIn(result).some(isForgotten)) return result;
        throw forgotten(`the calls in the callback of ${method}`, 'write a for loop with yield*');
      }),
  };
}

const forgotten = (subject: string, advice = 'write yield* before it, or put it into all([...])') =>
  mistake(`${runningOwner()} never runs ${subject}; ${advice}`);

function stepsIn(value: unknown, depth = 2): readonly object[] {
  if (typeof value !== 'object' || value === null) return [];
  if (!Array.isArray(value)) return isStep(value) || isGenerator(value) ? [value] : [];
  return depth === 0 ? [] : value.flatMap((element) => stepsIn(element, depth - 1));
}

/** Nothing else can start a dropped generator, so this does, to excuse one that yields data. */
function isForgotten(steps: object): boolean {
  if (stored.has(steps)) return false;
  if (!isGenerator(steps)) return true;
  try {
    const { result, hasCalled } = observeCalls(() => steps.next());
    return hasCalled || result.done === true;
  } catch {
    return true;
  }
}

interface Access {
  readonly owner: string;
  readonly path: string;
  /** `maintains` is a read by a function that can also write, as one that fills a cache. */
  readonly role: 'reads' | 'writes' | 'maintains';
}

/** Rejects a variable that carries data from one body or operation to another. */
function accessed<T>(
  value: T,
  block: { accesses?: Access[] } | undefined,
  path: string,
  role: Access['role'],
): T {
  const owner = runningOwner();
  if (owner === undefined || block === undefined) return value;
  block.accesses ??= [];
  const all = block.accesses;
  const isShared = all.some((other) => other.owner !== owner);
  if (!all.some((other) => other.owner === owner && other.path === path && other.role === role))
    all.push({ owner, path, role });
  if (!isShared) return value;
  for (const write of all.filter((one) => one.role === 'writes' && overlap(one.path, path))) {
    const related = all.filter((other) => overlap(other.path, write.path));
    const read = related.find((one) =>
      related.every((other) => other.owner !== one.owner || other.role === 'reads'),
    );
    if (read !== undefined)
      throw mistake(
        `${write.owner} changes the outer variable ${write.path}, which ${read.owner} reads; ${outerVariableAdvice}`,
      );
  }
  return value;
}
