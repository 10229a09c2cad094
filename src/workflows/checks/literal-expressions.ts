/** Finds expressions that Step Functions takes for literal text, because they lack the markup of the state's language. */
import { isExpression, sourceOf } from '../data/expressions.ts';
import type { Json } from '../data/json.ts';
import { readsOf } from '../data/query-reads.ts';
import { findingOf } from '../rules/finding.ts';
import { assignersOf } from '../semantics/expression-sites.ts';
import type { Node } from '../semantics/graph.ts';
import type { Candidate, RuleContext } from './context.ts';

const valueFields =
  /^(Parameters|Arguments|ResultSelector|ItemSelector|Assign|Output|Result|Error|Cause)$/;

export function literalExpressions({ graph }: RuleContext): readonly Candidate[] {
  if (!graph.hasData) return [];
  return [...graph.all.values()].flatMap((node) => {
    for (const holder of assignersOf(node))
      for (const [field, value] of Object.entries(holder))
        for (const [key, text] of valueFields.test(field) ? stringsIn(field, value) : []) {
          const fix = node.isQuery ? fixInJsonata(text) : fixInJsonPath(node, text, key);
          if (fix === undefined) continue;
          const what = `${node.name} does not evaluate ${text.trim()} in ${field}, but passes it on as literal text`;
          const states = [node.name];
          return [
            { finding: findingOf('invalid-value', { states, what, fix, severity: 'warning' }) },
          ];
        }
    return [];
  });
}

/** The strings in a value, each with its key. */
function* stringsIn(key: string, value: Json): Generator<readonly [string, string]> {
  if (typeof value === 'string') yield [key, value];
  else if (typeof value === 'object' && value !== null)
    for (const [name, child] of Object.entries(value)) yield* stringsIn(name, child as Json);
}

/** Other template languages also use `{% %}`, so the text must parse and use a variable or a function. */
const isJsonata = (text: string): boolean =>
  isExpression(text) && readsOf(sourceOf(text)).some(({ variable }) => variable !== '');

function fixInJsonPath({ name }: Node, text: string, key: string): string | undefined {
  return isJsonata(text) && !key.endsWith('.$')
    ? `convert ${name} to "QueryLanguage": "JSONata", or use a JSONPath in a field whose name ends in .$`
    : undefined;
}

function fixInJsonata(text: string): string | undefined {
  if (text !== text.trim() && isJsonata(text.trim()))
    return 'remove the spaces before {% and after %}';
  return /^\$states(\.\w+)+$/.test(text) ? `write {% ${text} %}` : undefined;
}
