/** Renders the diagrams, traces, verdicts and charts of the public API as page elements for the lessons. */
import {
  type AnySystem,
  type CheckResult,
  type Property,
  type Run,
  type RunFile,
  replay,
} from 'counterpoint';
import {
  chartSvg,
  type Hue,
  spaceTimeSvg,
  steppingScript,
  story,
  type TraceSource,
} from 'counterpoint/reports';
import { propertyNote, withConstantData } from '../../src/reports/verdict/property-notes.ts';
import { summaryOf } from './check-summary.ts';
import { explorerLink } from './in-explorer.ts';

// Adds a time slider to each diagram. This needs a browser with layout.
if ('ResizeObserver' in globalThis) {
  const script = document.createElement('script');
  script.textContent = steppingScript;
  document.body.append(script);
}

function elementOf(markup: string): HTMLElement {
  const host = document.createElement('div');
  host.innerHTML = markup;
  return host;
}

/** Wraps wide content in a keyboard-accessible scroll area, so that the page itself never scrolls sideways. */
function scrolling(content: HTMLElement, label: string): HTMLElement {
  content.className = 'scroll';
  content.tabIndex = 0;
  content.setAttribute('role', 'region');
  content.setAttribute('aria-label', label);
  return content;
}

interface DiagramOptions {
  readonly title: string;
  readonly hues?: Readonly<Record<string, Hue>>;
  /** The maximum number of rows in the diagram. */
  readonly rows?: number;
  /** The system of the run, unless it is built in. It lets the run open in the explorer. */
  readonly system?: unknown;
}

/** The space-time diagram of a run or a replay, with controls to step through it. */
export function diagram(
  source: TraceSource,
  { system, ...options }: DiagramOptions,
  file?: RunFile,
): HTMLElement {
  const drawing = scrolling(elementOf(spaceTimeSvg(source, options)), options.title);
  const container = document.createElement('div');
  container.append(drawing, explorerLink(source, system as AnySystem | undefined, file) ?? '');
  return container;
}

/** A collapsed section. */
export function folded(summary: string, content: HTMLElement): HTMLElement {
  const details = document.createElement('details');
  const heading = document.createElement('summary');
  heading.textContent = summary;
  details.append(heading, content);
  return details;
}

/** The trace of a run or a replay as text, collapsed. */
export function storyOf(source: TraceSource, summary = 'The same run as text'): HTMLElement {
  const text = document.createElement('pre');
  text.textContent = story(source, { width: 80 });
  return folded(summary, text);
}

/**
 * The values that the nodes have decided by the end of a run, as text: `commit`, `abort`, a proposed value, several of
 * these, or `nothing yet`.
 */
export function decisionsOf({ end }: { readonly end: Run['end'] }): string {
  const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
  const values = Object.values(decided).map((value) => value.replaceAll('"', ''));
  return [...new Set(values)].sort().join(' and ') || 'nothing yet';
}

type ChartSpec = Parameters<typeof chartSvg>[0];

/** The greatest width of a chart, which is also that of the stored figures. */
const maxChartWidth = 760;

/** A Vega-Lite chart; `name` is its accessible name. */
export const chart = (spec: ChartSpec, name: string, minWidth = 0): Promise<HTMLElement> =>
  fitted((width) => chartSvg(spec, name, width), name, minWidth);

/** A drawing as wide as the lesson's column, with text of the same size on a phone. It scrolls if it needs more room. */
export async function fitted(
  draw: (width: number) => string | Promise<string>,
  name: string,
  minWidth: number,
): Promise<HTMLElement> {
  const columnWidth = document.querySelector('.observablehq--cell')?.clientWidth || maxChartWidth;
  const width = Math.max(minWidth, Math.min(columnWidth, maxChartWidth));
  const element = elementOf(await draw(width));
  return width > columnWidth ? scrolling(element, name) : element;
}

type Content = string | number | Node;

/** A table: the first row is its heading. */
export function table(rows: readonly (readonly Content[])[]): HTMLTableElement {
  const [heading = [], ...body] = rows;
  const element = document.createElement('table');
  const head = element.createTHead().insertRow();
  for (const content of heading) {
    const cell = document.createElement('th');
    cell.scope = 'col';
    cell.append(contentOf(content));
    head.append(cell);
  }
  const tableBody = element.createTBody();
  for (const row of body) {
    const line = tableBody.insertRow();
    for (const content of row) line.insertCell().append(contentOf(content));
  }
  return element;
}

function contentOf(content: Content): string | Node {
  return typeof content === 'number' ? content.toLocaleString('en') : content;
}

/** An element that shows a verdict's name, coloured by verdict. */
export function verdict(verdictName: string): HTMLElement {
  const element = document.createElement('span');
  element.className = verdictName;
  element.textContent = verdictName;
  return element;
}

/** The result of a check: each property with its verdict and its meaning, and the summary that the command prints. */
export function verdictTable(result: CheckResult, system: AnySystem): HTMLElement {
  const declared = system.properties as readonly Property[];
  // The search stops at a violation, and the summary counts the properties that this leaves undecided.
  const rows = withConstantData(result)
    .filter((property) => result.verdict !== 'violated' || property.verdict !== 'unknown')
    .map((property) => {
      const meaning = declared.find(({ name }) => name === property.name)?.description;
      const note = propertyNote(property);
      const explanation = meaning && note ? `${meaning} (${note})` : (meaning ?? note);
      return [property.name, verdict(property.verdict), explanation];
    });
  const columns = rows.some(([, , explanation]) => explanation !== '') ? 3 : 2;
  const element = document.createElement('div');
  element.append(
    table([['property', 'verdict', 'meaning'], ...rows].map((row) => row.slice(0, columns))),
    ...summaryOf(result, system),
  );
  return element;
}

/** The result of a check and, if a property is violated, the shortest counterexample as a diagram and as text. */
export function findings(
  result: CheckResult,
  system: AnySystem,
  options: DiagramOptions,
): HTMLElement {
  const element = verdictTable(result, system);
  // A reachability property that holds has a path too, but that is a witness.
  const violatedProperty = result.properties.find(
    (property) => property.verdict === 'violated' && property.counterexample !== undefined,
  );
  if (
    violatedProperty?.counterexample === undefined ||
    !('decisions' in violatedProperty.counterexample)
  )
    return element;
  const source = replay(system, violatedProperty.counterexample);
  element.append(
    diagram(source, { system, ...options }, violatedProperty.counterexample),
    storyOf(source),
  );
  return element;
}
