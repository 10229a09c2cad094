/** A message gets older while nothing happens, so a rule on its age can fire long after a system has come to rest. */
import { metricOf, operandsOf, selectorsOf } from '../promql/describe.ts';
import type { Expression } from '../promql/expression.ts';
import { messageAgeMetric } from '../scrape/service-metrics.ts';
import type { Rule } from './rule-file.ts';

/** The least wait for a comparison that depends on more than the age. */
const assumedSeconds = 3600;
const maxSeconds = 2 ** 25;

const comparisons: readonly string[] = ['==', '!=', '>', '<', '>=', '<='];
/** Any other operator or function counts as passing its first operand on, as a filter does. */
const operations: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '^': Math.pow,
  abs: Math.abs,
  ceil: Math.ceil,
  floor: Math.floor,
  round: (a, step = 1) => step * Math.round(a / step),
  sqrt: Math.sqrt,
  exp: Math.exp,
  ln: Math.log,
  log2: Math.log2,
  log10: Math.log10,
  quantile_over_time: (_, b) => b,
};

/** The highest age at which a comparison changes, or 0. `rules` are an alert and the recording rules that it reads. */
export function ageThresholdMs(rules: readonly Rule[]): number {
  const thresholds = (expression: Expression): readonly number[] => {
    const inner = operandsOf(expression).flatMap(thresholds);
    if (expression.kind !== 'binary' || !comparisons.includes(expression.operator)) return inner;
    if (!readsAge(expression, rules)) return inner;
    const changeWith = (other: number) =>
      lastChange((age) =>
        Math.sign(valueAt({ ...expression, operator: '-' }, { age, other }, rules)),
      );
    return [...inner, changeWith(Number.NaN) ?? Math.max(assumedSeconds, changeWith(1) ?? 0)];
  };
  return Math.round(
    1000 * Math.max(0, ...rules.flatMap(({ expression }) => thresholds(expression))),
  );
}

/** The age from which a sign stays as it is, by bisection. */
function lastChange(signAt: (age: number) => number): number | undefined {
  const final = signAt(maxSeconds);
  if (Number.isNaN(final)) return undefined;
  let [low, high] = [0, maxSeconds];
  while (high - low > 1e-4) {
    const middle = (low + high) / 2;
    if (signAt(middle) === final) high = middle;
    else low = middle;
  }
  return high;
}

/** The expression that records a metric. The other rules come with it, so that a cycle ends. */
function recordingOf(metric: string | undefined, rules: readonly Rule[]) {
  const rule = rules.find(({ name }) => name === metric);
  return rule && { expression: rule.expression, others: rules.filter((other) => other !== rule) };
}

const readsAge = (expression: Expression, rules: readonly Rule[]): boolean =>
  selectorsOf(expression).some((selector) => {
    const recorded = recordingOf(metricOf(selector), rules);
    return recorded
      ? readsAge(recorded.expression, recorded.others)
      : metricOf(selector) === messageAgeMetric;
  });

/** The value if all samples of the age were `age`, and those of any other series `other`. */
function valueAt(
  expression: Expression,
  samples: Readonly<Record<'age' | 'other', number>>,
  rules: readonly Rule[],
): number {
  const of = (operand: Expression) => valueAt(operand, samples, rules);
  const apply = (name: string, operands: readonly Expression[]): number => {
    const [first = samples.other, second] = operands.map(of);
    return operations[name]?.(first, second as number) ?? first;
  };
  switch (expression.kind) {
    case 'number':
      return expression.value;
    case 'string':
      return Number.NaN;
    case 'selector': {
      const recorded = recordingOf(metricOf(expression), rules);
      if (recorded) return valueAt(recorded.expression, samples, recorded.others);
      return metricOf(expression) === messageAgeMetric ? samples.age : samples.other;
    }
    case 'range':
      return of(expression.selector);
    case 'negative':
      return -of(expression.of);
    case 'aggregation':
    case 'subquery':
      return of(expression.of);
    case 'call':
      return apply(expression.name, expression.args);
    case 'binary':
      return apply(expression.operator, [expression.left, expression.right]);
  }
}
