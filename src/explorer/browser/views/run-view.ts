/** A run as an element. */
import type { CallTrace } from '../../../model/calls/call-trace.ts';
import { formatValue, validateOptions } from '../../../model/data/fields.ts';
import { UserError } from '../../../model/index.ts';
import {
  type SpaceTimeOptions,
  spaceTimeOptionNames,
  spaceTimeSvg,
} from '../../../reports/diagrams/space-time.ts';
import { steppingScript } from '../../../reports/diagrams/stepping.ts';
import { hues } from '../../../reports/page/palette.ts';
import { historySentence } from '../../../reports/story/framing.ts';
import { story, type TraceSource } from '../../../reports/story/story.ts';
import { el } from '../dom.ts';
import { mountTraceViewer } from '../trace/viewer.ts';
import { addOnce, requireDocument, styled } from './style.ts';

/**
 * A run or a replay as a space-time diagram with a slider, and as text. For a design, the result of `explain` is shown
 * as its calls.
 *
 *     document.body.append(runView(run(system, { seed: 1, trace: true })))
 */
export function runView(source: TraceSource, options: SpaceTimeOptions = {}): HTMLElement {
  validateDiagramOptions('runView', options);
  if (!Array.isArray(source?.trace))
    throw new UserError(
      'runView expects a run or a replay; pass run(system, { seed: 1, trace: true }) or replay(system, file)',
      'invalid-usage',
    );
  requireDocument('runView');
  const calls = 'causes' in source ? source.calls : undefined;
  return styled(
    el(
      'div',
      { class: 'run-view' },
      calls
        ? [callsOf(calls)]
        : [...explanationsOf(source), diagramOf(source, options), textOf(source)],
    ),
  );
}

export function validateDiagramOptions(view: string, options: SpaceTimeOptions): void {
  validateOptions(view, options, spaceTimeOptionNames);
  for (const [state, hue] of Object.entries(options.hues ?? {}))
    if (!hues.includes(hue))
      throw new UserError(
        `the hue of "${state}" is ${formatValue(hue)}; it must be one of ${hues.join(', ')}`,
        'invalid-option',
      );
}

/** The diagram names a violated property, but cannot show why a history has no valid order. */
function explanationsOf(source: TraceSource): readonly HTMLElement[] {
  const explanations =
    'outcome' in source
      ? source.properties.flatMap(({ explanation }) => explanation ?? [])
      : Object.values(source.explanations);
  return explanations.map((explanation) => el('p', {}, [historySentence(explanation)]));
}

function diagramOf(source: TraceSource, options: SpaceTimeOptions): HTMLElement {
  const label = options.title ?? `A run of ${source.system}`;
  const region = el(
    'div',
    { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label },
    [],
  );
  region.innerHTML = spaceTimeSvg(source, options);
  addOnce('script', steppingScript);
  return region;
}

const textOf = (source: TraceSource): HTMLElement =>
  el('details', {}, [
    el('summary', {}, ['The same run as text']),
    el('pre', { tabindex: 0 }, [story(source, { width: 80 })]),
  ]);

/** Source lines are left out, since in a page they are those of the bundle. */
function callsOf(trace: CallTrace): HTMLElement {
  const steps = trace.steps.map(({ source: _, ...step }) => step);
  const waits = trace.waits.map(({ source: _, ...wait }) => wait);
  return mountTraceViewer({ trace: { ...trace, steps, waits }, sources: {} });
}
