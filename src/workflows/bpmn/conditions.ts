/**
 * Which outgoing flows a node can take together. Data are unknown, so any condition can hold, except that simple
 * comparisons of the same variable are related: `approved` and `!approved` never both hold.
 */
import { type BpmnNode, type Flow, processOf } from './graph.ts';

/** The maximum number of conditional flows for which all combinations are explored. Above it, only some are. */
export const maxConditions = 8;

export interface Branching {
  readonly choices: readonly (readonly Flow[])[];
  /** Whether all conditions can be false, with no default flow. An engine then raises an error. */
  readonly canMatchNothing: boolean;
  readonly isPartial: boolean;
}

export function branchingOf(node: BpmnNode): Branching {
  const { kind, outgoing } = node;
  const plain = { choices: [outgoing], canMatchNothing: false, isPartial: false };
  if (kind === 'parallel' || kind === 'event gateway' || outgoing.length === 0) return plain;
  const defaults = outgoing.filter(({ isDefault }) => isDefault);
  const others = outgoing.filter(({ isDefault }) => !isDefault);
  // A non-executable diagram often has labels instead of conditions on a gateway's flows. An engine, in contrast, takes
  // every flow that has no condition.
  const isLabelled =
    kind === 'inclusive' &&
    others.every(({ condition }) => !condition) &&
    (!processOf(node).isExecutable ||
      outgoing.some(({ label, isDefault }) => label !== '' || isDefault));
  const conditional = others.filter(
    ({ condition }) =>
      isLabelled || (condition !== undefined && comparisonOf(condition).subject !== 'true'),
  );
  const unconditional = others.filter((flow) => !conditional.includes(flow));
  const tests = conditional.map(({ condition, id }) => comparisonOf(condition || `flow ${id}`));
  const canMatchNothing =
    defaults.length + unconditional.length === 0 &&
    conditional.every(({ condition }) => Boolean(condition)) &&
    isSatisfiable(tests, []);
  if (kind === 'exclusive')
    return { choices: outgoing.map((flow) => [flow]), canMatchNothing, isPartial: false };
  if (conditional.length === 0) return plain;
  const choices = subsetsOf(conditional.length)
    .filter((subset) => isSatisfiable(tests, subset))
    .map((subset) => [
      ...unconditional,
      ...(subset.length === 0 ? defaults : subset.map((index) => conditional[index] as Flow)),
    ])
    .filter((flows) => flows.length > 0);
  const isExclusive = tests.every(
    ({ subject, operator }) => subject === tests[0]?.subject && operator === '==',
  );
  return {
    choices: choices.length > 0 ? choices : [[]],
    canMatchNothing,
    isPartial: conditional.length > maxConditions && !isExclusive,
  };
}

/** All subsets of `size` indices. Above `maxConditions`, only those with 0, 1, `size - 1` or `size` members. */
function subsetsOf(size: number): readonly (readonly number[])[] {
  const all = Array.from({ length: size }, (_, index) => index);
  if (size > maxConditions)
    return [[], ...all.map((one) => [one]), ...all.map((one) => all.toSpliced(one, 1)), all];
  return Array.from({ length: 2 ** size }, (_, bits) => all.filter((one) => (bits >> one) & 1));
}

type Value = string | number | boolean;

interface Comparison {
  readonly subject: string;
  readonly operator: string;
  readonly value: Value;
}

const operators: Readonly<Record<string, string>> = {
  '=': '==',
  '===': '==',
  eq: '==',
  '!==': '!=',
  ne: '!=',
  lt: '<',
  le: '<=',
  gt: '>',
  ge: '>=',
};

/**
 * Parses JUEL, FEEL, XPath or JavaScript. Anything but a simple comparison becomes a boolean variable named by its
 * text.
 */
function comparisonOf(condition: string): Comparison {
  const text = condition
    .replace(/^[$#]\{(.*)\}$/s, '$1')
    .replace(/^=/, '')
    .trim();
  const isCompound = /&&|\|\||\s(and|or)\s/.test(text);
  const [, parenthesized] = /^(?:!|not)\s*\(([^()]*(?:\([^()]*\)[^()]*)*)\)$/.exec(text) ?? [];
  const [, simple] = /^(?:!|not\s)\s*([^\s=<>&|]+)$/.exec(text) ?? [];
  const negated = parenthesized ?? simple;
  if (negated !== undefined) {
    const inner = comparisonOf(negated);
    return { ...inner, operator: negatedOperators[inner.operator] as string };
  }
  const [, subject, sign = '', literal = ''] =
    /^([^=!<>]*[^=!<>\s])\s*([=!]==?|[<>]=?|=|\s(?:eq|ne|lt|le|gt|ge)\s)\s*(true|false|null|-?\d+(?:\.\d+)?|"[^"]*"|'[^']*')$/.exec(
      text,
    ) ?? [];
  if (isCompound || subject === undefined) return { subject: text, operator: '==', value: true };
  const value = /^["']/.test(literal)
    ? literal.slice(1, -1)
    : literal === 'null'
      ? literal
      : literal === 'true' || literal === 'false'
        ? literal === 'true'
        : Number(literal);
  return { subject, operator: operators[sign.trim()] ?? sign.trim(), value };
}

const negatedOperators: Readonly<Record<string, string>> = {
  '==': '!=',
  '!=': '==',
  '<': '>=',
  '>=': '<',
  '>': '<=',
  '<=': '>',
};

/** Whether some data satisfy the comparisons at the indices in `trueIndices`, and none of the others. */
function isSatisfiable(tests: readonly Comparison[], trueIndices: readonly number[]): boolean {
  return [...new Set(tests.map(({ subject }) => subject))].every((name) => {
    const values = tests.filter(({ subject }) => subject === name).map(({ value }) => value);
    const samples = values.flatMap((value): readonly Value[] => {
      if (typeof value === 'boolean') return [true, false];
      return typeof value === 'number'
        ? [value - 1e-6, value, value + 1e-6]
        : [value, '', `${value}~`];
    });
    return samples.some((sample) =>
      tests.every(
        (test, index) =>
          test.subject !== name || holds(test, sample) === trueIndices.includes(index),
      ),
    );
  });
}

function holds({ operator, value }: Comparison, sample: Value): boolean {
  if (operator === '==' || operator === '!=') return (sample === value) === (operator === '==');
  if (sample === value) return operator.endsWith('=');
  return operator.startsWith('<') ? sample < value : sample > value;
}
