/** A message gets older while nothing happens, so a rule on its age can fire long after a system has come to rest. */
import { metricOf, operandsOf, selectorsOf } from '../promql/describe.ts';
import type { Expression } from '../promql/expression.ts';
import { messageAgeMetric } from '../scrape/service-metrics.ts';
import type { Rule } from './rule-file.ts';

/** For a comparison that is not linear in the age, or has another series in it. */
const assumedSeconds = 3600;

const comparisons: readonly string[] = ['==', '!=', '>', '<', '>=', '<='];
const arithmetic: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
};

/** The highest age at which a comparison changes, or 0. `rules` are an alert and the recording rules that it reads. */
export function ageThresholdMs(rules: readonly Rule[]): number {
  const thresholds = (expression: Expression): readonly number[] => {
    const inner = operandsOf(expression).flatMap(thresholds);
    if (expression.kind !== 'binary' || !comparisons.includes(expression.operator)) return inner;
    if (!readsAge(expression, rules)) return inner;
    const gapAt = (age: number) => valueAt({ ...expression, operator: '-' }, age, rules);
    const seconds = gapAt(0) / (gapAt(0) - gapAt(1));
    return [...inner, Math.abs(gapAt(seconds)) < 0.001 ? seconds : assumedSeconds];
  };
  return Math.round(
    1000 * Math.max(0, ...rules.flatMap(({ expression }) => thresholds(expression))),
  );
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

/** The value if all samples of the age were `age`. NaN if it is not known. */
function valueAt(expression: Expression, age: number, rules: readonly Rule[]): number {
  const of = (operand?: Expression) => (operand ? valueAt(operand, age, rules) : Number.NaN);
  switch (expression.kind) {
    case 'number':
      return expression.value;
    case 'selector': {
      const recorded = recordingOf(metricOf(expression), rules);
      if (recorded) return valueAt(recorded.expression, age, recorded.others);
      return metricOf(expression) === messageAgeMetric ? age : Number.NaN;
    }
    case 'range':
      return of(expression.selector);
    case 'aggregation':
    case 'subquery':
      return of(expression.of);
    case 'call':
      return expression.name.endsWith('_over_time') ? of(expression.args.at(-1)) : Number.NaN;
    case 'binary':
      return (
        arithmetic[expression.operator]?.(of(expression.left), of(expression.right)) ?? Number.NaN
      );
    default:
      return Number.NaN;
  }
}
