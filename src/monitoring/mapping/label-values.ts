/** Finds a label value that satisfies matchers such as `job=~"api-(eu|us)-.+"`. */
import { compileRegex } from '../promql/regex.ts';
import type { Matcher } from '../series.ts';

/** The first of `preferred` that satisfies all matchers, or else an example of one of them; undefined if none does. */
export function valueMatching(
  matchers: readonly Matcher[],
  preferred: readonly string[],
): string | undefined {
  const examples = matchers.flatMap(({ operator, value }) => {
    if (operator === '=') return [value];
    return operator === '=~' ? examplesOf(value) : [];
  });
  return [...preferred, ...examples, 'example'].find((value) =>
    matchers.every(({ matches }) => matches(value)),
  );
}

const maxExamples = 50;
const alphabet = [...'0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_./: '];
const tokenPattern =
  /\(\?[a-zA-Z-]+\)|\((?:\?(?:P?<\w+>|[a-zA-Z-]*:))?|\[\^?(?:\[:\w+:\]|\\.|[^\]])+\]|\\.|\{\d+(?:,\d*)?\}|[\s\S]/g;

/** Short strings that the pattern is likely to match, one for each alternative. The caller verifies them. */
export function examplesOf(pattern: string): readonly string[] {
  const tokens = pattern.match(tokenPattern) ?? [];
  let next = 0;
  const alternatives = (): readonly string[] => {
    const all: string[] = [];
    let current: readonly string[] = [''];
    for (let token = tokens[next++]; token !== undefined && token !== ')'; token = tokens[next++]) {
      if (token === '|') {
        all.push(...current);
        current = [''];
        continue;
      }
      const atoms =
        token.startsWith('(') && !token.endsWith(')') ? alternatives() : [characterOf(token)];
      const parts = repetitions().flatMap((times) => atoms.map((atom) => atom.repeat(times)));
      current = current.flatMap((start) => parts.map((part) => start + part)).slice(0, maxExamples);
    }
    return [...all, ...current];
  };
  const repetitions = (): readonly number[] => {
    const quantifier = /^(?:[*+?]|\{(\d+)(?:,\d*)?\})$/.exec(tokens[next] ?? '');
    if (quantifier === null) return [1];
    next += tokens[next + 1] === '?' ? 2 : 1;
    return quantifier[0] === '+'
      ? [1]
      : quantifier[1] === undefined
        ? [0, 1]
        : [Number(quantifier[1])];
  };
  return alternatives();
}

function characterOf(token: string): string {
  if (/^[$^]$|^\(\?|^\\[AzbB]$/.test(token)) return '';
  if (token === '.') return '0';
  if (!/^\[.|^\\[dDwWsS]$/.test(token)) return token.replace(/^\\/, '');
  const regex = compileRegex(token);
  return alphabet.find((one) => regex.testExact(one)) ?? '';
}
