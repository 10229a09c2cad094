/** The undisturbed schedules from which a search starts, and which disturbances each of them gets. */
import type { PlannedOperation } from '../../model/situation/scenario.ts';
import { pausedPlans } from './pauses.ts';
import type { Plan, Timing } from './plan.ts';

/** The most operations whose orders are all run, and all preempted. Beyond that, each two still come in both orders. */
const maxOperations = { ordered: 5, preempted: 3 };

/** Each order with operations that begin a millisecond apart, and one after the other if that differs. Then the pauses. */
export function undisturbedPlans(operations: readonly PlannedOperation[], timing: Timing): Plan[] {
  const gaps = [...new Set([timing.gapMs, 1])];
  const plans = ordersOf(operations).flatMap((order) =>
    gaps.map((gapMs) => ({ order, gapMs, deviations: [] })),
  );
  return [...plans, ...pausedPlans([...operations.keys()], timing)];
}

export const getsPreemptions = ({ order }: Plan): boolean =>
  order.length <= maxOperations.preempted || isDeclared(order) || isDeclared(order.toReversed());

/** Whether faults and late messages are tried in it. */
export const getsFaults = ({ order, gapMs }: Plan, timing: Timing): boolean =>
  isDeclared(order) && gapMs === timing.gapMs;

export function describeOrders({ length }: readonly PlannedOperation[]): string {
  if (length <= 1) return length === 0 ? 'no operations' : '1 operation';
  const both = 'the declared order and its reverse';
  const orders =
    length <= maxOperations.preempted
      ? 'every order'
      : length <= maxOperations.ordered
        ? `every order, with preemptions in ${both}`
        : both;
  return `${length} operations in ${orders}; faults and late messages in the declared order, in which the operations overlap only if they are disturbed`;
}

const isDeclared = (order: readonly number[]): boolean => order.every((index, at) => index === at);

/** The declared order comes first. Equal operations of one client are not exchanged. */
function ordersOf(operations: readonly PlannedOperation[]): readonly number[][] {
  const declared = [...operations.keys()];
  const candidates = [
    declared,
    declared.toReversed(),
    ...(operations.length <= maxOperations.ordered ? permutations(declared) : []),
  ];
  const names = operations.map(({ process, operation }) =>
    JSON.stringify([process, { ...operation, call: undefined }]),
  );
  const keys = candidates.map((order) => order.map((index) => names[index]).join());
  return candidates.filter((_, at) => keys.indexOf(keys[at] as string) === at);
}

const permutations = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, at) =>
        permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]),
      );
