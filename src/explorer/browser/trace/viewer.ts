/** Puts the violation, the steps and the details of the selected step together, in a shadow root with its own style. */
import type { CallTrace } from '../../../model/calls/call-trace.ts';
import { waitText } from '../../../reports/trace/text.ts';
import type { TraceDocument } from '../../trace-document.ts';
import { attachStyledRoot, type Child, el } from '../dom.ts';
import { StepDetails } from './details.ts';
import { StepList } from './step-list.ts';
import { traceStyle } from './style.ts';

interface ViewerOptions {
  /** The document that will contain the viewer. Needed when mounting inside an iframe. */
  readonly document?: Document;
  /** Called when the user selects a step, with the number of the run's decisions up to it. */
  readonly onSelect?: (decisions: number) => void;
}

export interface TraceViewer extends HTMLElement {
  /** Selects the last step that has happened after this number of decisions. */
  showAfter(decisions: number): void;
  /** The number of decisions of the nearest listed step before or after this number. */
  stopFrom(decisions: number, direction: -1 | 1): number | undefined;
  /** `step 3 of 4`, for the selected step. */
  describePosition(): string;
  focusSteps(): void;
}

/** A longer fact takes one line until it is opened, if there are shorter ones, which say what differs. */
const maxFactLength = 72;

/** The viewer opens at the violation. */
export function mountTraceViewer(shown: TraceDocument, options: ViewerOptions = {}): TraceViewer {
  const { steps } = shown.trace;
  const details = new StepDetails(shown);
  const decisionsAt = (index: number): number => (steps[index] ?? steps.at(-1))?.decisions ?? 0;
  const select = (index: number): void => {
    list.select(index);
    details.draw(index);
  };
  const list = new StepList(shown, (index) => {
    select(index);
    options.onSelect?.(decisionsAt(index));
  });
  const host = (options.document ?? document).createElement('div');
  host.className = 'trace-viewer';
  attachStyledRoot(host, traceStyle).append(
    el('div', { class: 'viewer' }, [
      violationView(shown.trace),
      el('div', { class: 'panes' }, [list.element, details.element]),
    ]),
  );
  select(openingStep(shown.trace));
  // The panes can scroll only once they have a size.
  const Observer = host.ownerDocument.defaultView?.ResizeObserver;
  if (Observer !== undefined)
    new Observer(() => {
      list.reveal();
      details.reveal();
    }).observe(host);
  return Object.assign(host, {
    showAfter(decisions: number) {
      const { listed, selected } = list;
      const index =
        listed.findLast((at) => at < steps.length && decisionsAt(at) <= decisions) ?? -1;
      // One decision can make several steps, of which the user may have selected any.
      const isSame = Math.min(index, selected) >= 0 && decisionsAt(selected) === decisionsAt(index);
      if (index !== selected && !isSame) select(index);
    },
    stopFrom(decisions: number, direction: -1 | 1) {
      const stops = list.listed.map(decisionsAt);
      if (direction > 0) return stops.find((stop) => stop > decisions);
      const current = stops.findLast((stop) => stop <= decisions) ?? 0;
      return stops.findLast((stop) => stop < current) ?? 0;
    },
    describePosition: () => `step ${Math.min(list.selected + 1, steps.length)} of ${steps.length}`,
    focusSteps: () => list.focus(),
  });
}

/** The stale read, or the step that brings the violation about, or else the index after the last step, which stands for the violation. */
function openingStep({ steps, lanes, violation }: CallTrace): number {
  const last = steps.length - 1;
  const stale = steps.findLastIndex(({ misses }) => misses !== undefined);
  if (violation !== undefined && stale >= 0) return stale;
  if (violation === undefined || (steps[last]?.changes.length ?? 0) > 0) return last;
  // A condition on a real database is evaluated long after the statement that has broken it.
  const connections = lanes.flatMap(({ name, kind }) => (kind === 'connection' ? name : []));
  const relevant = steps.filter(
    ({ lane = '', isMinor, repeats }) => connections.includes(lane) && !isMinor && !repeats,
  );
  const commit = relevant.findLastIndex(({ kind }) => kind === 'commit');
  const statement = relevant.findLast(
    ({ kind, lane }, index) =>
      kind === 'call' && (commit < 0 || (index < commit && lane === relevant[commit]?.lane)),
  );
  return statement === undefined ? steps.length : steps.indexOf(statement);
}

function violationView({ violation, waits }: CallTrace): Child {
  if (violation === undefined) return undefined;
  const { property, description, facts, conclusion } = violation;
  const short = facts.filter((fact) => fact.length <= maxFactLength);
  const folded = short.length === 0 ? [] : facts.filter((fact) => !short.includes(fact));
  const items = (className: string, texts: readonly string[]): Child =>
    texts.length > 0 &&
    el(
      'ul',
      { class: className },
      texts.map((text) => el('li', {}, [text])),
    );
  return el('div', { class: 'violation' }, [
    el(
      'h2',
      {},
      property === undefined
        ? ['The run fails']
        : [el('span', { class: 'violated' }, ['Violated: ']), property],
    ),
    description && el('p', { class: 'faint' }, [description]),
    items('facts', short.length === 0 ? facts : short),
    ...folded.map((fact) => el('details', {}, [el('summary', {}, [fact])])),
    conclusion.length > 0 && el('p', {}, [conclusion.join(' ')]),
    items('waits', waits.map(waitText)),
  ]);
}
