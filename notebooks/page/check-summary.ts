/** The warnings and the summary of the `check` command, as page elements. */
import type { AnySystem, CheckResult } from 'counterpoint';
import { summaryEntries } from '../../src/reports/verdict/check-summary.ts';
import { describeStateCounts, describeVerdict } from '../../src/reports/verdict/check-verdict.ts';
import { describeParameters } from '../../src/reports/verdict/parameters-text.ts';
import type { Entry } from '../../src/reports/verdict/phrases.ts';
import { warningsAndNotes } from '../../src/reports/verdict/warnings.ts';
import { create } from '../editor/dom.ts';

export function summaryOf(result: CheckResult, system: AnySystem): readonly HTMLElement[] {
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
    ...warningsAndNotes(result).map((text) => create('p', {}, text)),
    create('dl', { className: 'check-summary' }, ...items),
  ];
}
