/** The warnings and the summary of the `check` command, as page elements. */
import type { AnySystem, CheckResult } from 'counterpoint';
import {
  describeVerdict,
  remarksText,
  summaryEntries,
} from '../../src/cli/output/check-summary.ts';
import { warningsText } from '../../src/cli/output/check-warnings.ts';
import { describeStateCounts } from '../../src/cli/output/formatting.ts';
import { describeParameters } from '../../src/cli/output/parameters-text.ts';
import type { Entry } from '../../src/cli/output/summary.ts';
import { create } from '../editor/dom.ts';

/** Wide enough that each line is a paragraph, which the page wraps itself. */
const width = 10_000;

export function summaryOf(result: CheckResult, system: AnySystem): readonly HTMLElement[] {
  const warnings = warningsText(result, width) + remarksText(result, { width, hasColour: false });
  const parameters = describeParameters(result.parameters, system, true);
  const entries: readonly Entry[] = [
    ['Verdict', describeVerdict({ result })],
    ['Search', [parameters, describeStateCounts(result)].filter(Boolean).join('; ')],
    ...summaryEntries({ result }, system),
  ];
  const items = entries.flatMap(([label, text]) =>
    text ? [...(label ? [create('dt', {}, label)] : []), create('dd', {}, text)] : [],
  );
  return [
    ...warnings.split('\n').flatMap((text) => (text ? create('p', {}, text) : [])),
    create('dl', { className: 'check-summary' }, ...items),
  ];
}
