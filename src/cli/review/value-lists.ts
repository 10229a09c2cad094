/** Reads the lists in `--set fix=a,b` and `--scope crashes=0,1`. A text that is valid as one value is no list. */
import { UserError } from '../../model/data/errors.ts';
import { type ParameterSpecs, specificationOf } from '../../model/data/parameters.ts';
import { rejectFalseList } from '../arguments/false-lists.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';

export type Settings = Readonly<Record<string, string>>;

/** Each combination of the listed values. Without a list there is one, which is empty. */
export interface ValueLists {
  readonly variants: readonly Settings[];
  readonly scopes: readonly Settings[];
  /** The parameters that accept any text, and were given one with a comma. */
  readonly unsplit: readonly string[];
}

const maxCombinations = 64;

export function valueLists(
  { system }: NamedSystem,
  { set = {}, scope = {} }: { readonly set?: Settings; readonly scope?: Settings },
): ValueLists {
  const specs: ParameterSpecs = system.parameters ?? {};
  const withCommas = (settings: Settings) =>
    Object.entries(settings).filter(([, text]) => text.includes(','));
  const declared = withCommas(set).flatMap(([name, text]) => {
    const spec = Object.hasOwn(specs, name) ? specs[name] : undefined;
    return spec === undefined ? [] : { name, text, ...specificationOf(spec) };
  });
  const unsplit = declared.filter((one) => typeof one.default === 'string' && !one.oneOf);
  const ofSet = declared
    .filter((one) => !unsplit.includes(one) && !one.oneOf?.includes(one.text))
    .map(({ name, text, oneOf }) => split('--set', name, text, oneOf === undefined));
  const ofScope = withCommas(scope).map(([name, text]) => split('--scope', name, text, true));
  const count = [...ofSet, ...ofScope].reduce((product, { length }) => product * length, 1);
  if (count > maxCombinations)
    throw new UserError(
      `the lists of values have ${count} combinations, and each is a check; list at most ${maxCombinations}`,
      'invalid-usage',
    );
  return {
    variants: combinations(ofSet),
    scopes: combinations(ofScope),
    unsplit: unsplit.map(({ name }) => name),
  };
}

/** A built-in system documents its lists, such as `weights=2,1`. The author of a design has probably meant variants. */
export function unsplitNotes(
  subject: NamedSystem,
  { unsplit }: ValueLists,
  { set }: { readonly set?: Settings },
): readonly string[] {
  return (isDesign(subject) ? unsplit : []).map(
    (name) =>
      `${name}=${set?.[name]} is valid as one value, so it is checked as one. To check each part, declare the parameter with oneOf.`,
  );
}

export const isDesign = ({ system }: NamedSystem): boolean =>
  system.kind === 'system' && system.search !== undefined && 'design' in system.search;

function split(option: string, name: string, text: string, mayBeNumber: boolean): Settings[] {
  const values = text.split(',').map((value) => value.trim());
  const repeated = values.find((value, at) => values.indexOf(value) !== at);
  if (mayBeNumber) rejectFalseList(option, name, text);
  if (repeated !== undefined)
    throw new UserError(
      `${option} ${name}=${text} lists "${repeated}" twice; list each value once`,
      'invalid-parameter',
    );
  return values.map((value) => ({ [name]: value }));
}

const combinations = (lists: readonly (readonly Settings[])[]): readonly Settings[] =>
  lists.reduce(
    (known, list) => known.flatMap((others) => list.map((one) => ({ ...others, ...one }))),
    [{}],
  );
