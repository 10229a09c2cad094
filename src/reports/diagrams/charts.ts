/** Renders Vega-Lite charts as SVG without a browser. One SVG serves both the light and the dark theme. */
import type { View } from 'vega';
import type { TopLevelSpec } from 'vega-lite';
import type { Picture } from '../page/document.ts';
import { breakIntoLines, escapeHtml, textWidth } from '../page/markup.ts';
import { colour, paletteCss, withFixedColours } from '../page/palette.ts';
import { portableSvg } from '../page/portable-svg.ts';

/** Colours are CSS custom properties, so that the page selects the theme. */
const chartConfig: NonNullable<TopLevelSpec['config']> = {
  background: 'transparent',
  font: 'ui-sans-serif, system-ui, "DejaVu Sans", sans-serif',
  padding: 6,
  view: { stroke: null },
  title: { color: colour('ink'), anchor: 'start', fontSize: 13, offset: 8 },
  header: { labelColor: colour('ink'), titleColor: colour('ink'), labelFontSize: 12 },
  axis: {
    labelColor: colour('faint'),
    titleColor: colour('ink'),
    domainColor: colour('faint'),
    tickColor: colour('faint'),
    gridColor: colour('line'),
    gridOpacity: 0.6,
    labelFontSize: 12,
    titleFontSize: 12,
    titleFontWeight: 'normal',
    labelFlush: false,
  },
  legend: {
    labelColor: colour('ink'),
    titleColor: colour('ink'),
    labelFontSize: 12,
    orient: 'top',
    direction: 'vertical',
    labelLimit: 420,
    title: null,
  },
  text: { color: colour('ink'), fontSize: 12 },
};

const fittedConfig = { axis: { ...chartConfig.axis, labelSeparation: 6, gridOpacity: 0.45 } };

/**
 * Renders a chart as SVG, with its specification embedded as metadata. `name` is its accessible name. With `width`, in
 * px, the plot is resized so that the whole chart has that width.
 *
 *     await chartSvg({ data: { values }, mark: 'point', encoding: { ... } }, 'Messages per transaction')
 */
export async function chartSvg(spec: TopLevelSpec, name: string, width?: number): Promise<string> {
  return portableSvg((await draw(spec, name, width)).svg);
}

/** The room for a chart, with its axes and labels, in px. */
export interface ChartSize {
  readonly width: number;
  readonly isNarrow: boolean;
}

/** A specification, or a function if the chart needs another layout where there is little room. */
export type ChartSpec = TopLevelSpec | ((size: ChartSize) => TopLevelSpec);

const widths = { page: 880, panel: 444, phone: 350 } as const;

/**
 * The chart as a block of a document. It is drawn once for the width of the page, or for half of it with `isPanel`, and
 * once for a phone, where scaling would make its text unreadable. The plot gets the room that axes and labels leave.
 */
export async function chart(
  spec: ChartSpec,
  label: string,
  { isPanel = false } = {},
): Promise<Picture> {
  const drawAt = (width: number) =>
    draw(
      typeof spec === 'function' ? spec({ width, isNarrow: width < widths.page }) : spec,
      label,
      width,
    );
  const wide = await drawAt(isPanel ? widths.panel : widths.page);
  const narrowSvg = (await drawAt(widths.phone)).svg.replace(metadata, '');
  return { kind: 'picture', label, ...wide, narrowSvg };
}

/** The options of a chart that stands next to another. */
export const panel = { isPanel: true } as const;

const metadata = /<metadata>.*<\/metadata>/;

let lastDrawing: Promise<unknown> = Promise.resolve();

/** Charts are drawn one after the other, because each sets Vega's global hook for measuring text. */
function draw(...args: Parameters<typeof drawNow>): ReturnType<typeof drawNow> {
  const drawing = lastDrawing.then(() => drawNow(...args));
  lastDrawing = drawing.catch(() => {});
  return drawing;
}

async function drawNow(given: TopLevelSpec, name: string, width?: number) {
  // Vega has a top-level await: a static import would make `require` of this module fail.
  const vega = await import('vega');
  // Deno fails if both are loaded at once.
  const { compile } = await import('vega-lite');
  const config = { ...fittedConfig, ...given.config };
  const spec = width === undefined ? given : ({ ...given, config } as TopLevelSpec);
  const sized = width === undefined ? spec : withPlotWidth(spec, width);
  const { spec: compiled } = compile(withChartConfig(sized));
  const view = new vega.View(vega.parse(compiled), { renderer: 'none' });
  const { textMetrics } = vega as unknown as { textMetrics: { width: typeof labelWidth } };
  const vegaWidth = textMetrics.width;
  try {
    if (width !== undefined) textMetrics.width = labelWidth;
    const signal = compiled.signals?.find((entry) => /^child_?width$/i.test(entry.name))?.name;
    const isFitted = width !== undefined && sized !== spec;
    const drawn = isFitted
      ? await fitPlot(view, signal ?? 'width', width)
      : { svg: await view.toSVG(), plotWidth: 0 };
    const specification = specificationJson(
      isFitted ? withPlotWidth(spec, drawn.plotWidth) : spec,
      name,
    );
    const opening = `<svg class="chart" role="img" aria-label="${escapeHtml(name)}"`;
    const styled = drawn.svg.replace('<svg', opening).replace('class="marks"', '');
    const svg = styled.replace(
      '>',
      () =>
        `><style>${paletteCss('.chart')}.chart{max-width:100%;height:auto}</style><metadata>${escapeHtml(specification)}</metadata>`,
    );
    return { svg, specification };
  } finally {
    textMetrics.width = vegaWidth;
    view.finalize();
  }
}

/** Sets the width of every plot. Returns the same object if the specification fixes it by a step for each value. */
function withPlotWidth(spec: TopLevelSpec, width: number): TopLevelSpec {
  const parts = spec as { width?: unknown; spec?: TopLevelSpec; vconcat?: TopLevelSpec[] };
  if ('hconcat' in spec || typeof parts.width === 'object') return spec;
  if (parts.spec !== undefined)
    return { ...spec, spec: withPlotWidth(parts.spec, width) } as TopLevelSpec;
  if (parts.vconcat !== undefined)
    return {
      ...spec,
      vconcat: parts.vconcat.map((part) => withPlotWidth(part, width)),
    } as TopLevelSpec;
  return { ...spec, width } as TopLevelSpec;
}

/** Below this width a plot shows nothing, so the whole chart becomes wider than its room and is scaled instead. */
const minPlotWidth = 100;

/**
 * Resizes the plot until the whole chart has this width. Vega's own `autosize` does not support facets. Labels move when
 * the plot does, so it can take several steps.
 */
async function fitPlot(view: View, signal: string, width: number) {
  for (let [step, plotWidth] = [0, width]; ; step++) {
    const svg = await view.toSVG();
    const drawnWidth = Number(/ width="([\d.]+)"/.exec(svg)?.[1]);
    const next = Math.max(minPlotWidth, Math.round(plotWidth + width - drawnWidth));
    if (step === 4 || Math.abs(next - plotWidth) <= 1) return { svg, plotWidth };
    plotWidth = next;
    await view.signal(signal, plotWidth).resize().runAsync();
  }
}

/** An estimate of a label's width. Vega's own, 0.8 em for every character, leaves empty margins and cuts labels that fit. */
function labelWidth({ fontSize = 11, limit = 0 }, text: unknown): number {
  const width = textWidth(String(text ?? ''), fontSize);
  return limit > 0 ? Math.min(width, limit) : width;
}

/** The name of a line, and the point next to which it stands: usually the end of the line. */
export interface LineLabel {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly colour: string;
}

const labelLineHeight = 14;

/**
 * A layer that labels lines directly, in place of a legend. Each label stands to the right of its point, wrapped at
 * `width`. Labels that would overlap move apart evenly, and stay above the x axis.
 */
export function lineLabels(labels: readonly LineLabel[], width = 110) {
  let heightAbove = 0;
  const values = labels
    .toReversed()
    .toSorted((a, b) => b.y - a.y)
    .map(({ text, ...label }, rank) => {
      const lines = breakIntoLines(text, 12, width);
      const height = labelLineHeight * lines.length + 2;
      heightAbove += height;
      // `offset` is where the label's centre would be if all labels were stacked without a gap.
      return { ...label, lines, rank, offset: heightAbove - height / 2 };
    });
  // Positions depend on the scale, so they are expressions. Pushing labels only down, or only up, keeps them apart, and
  // so does the mean of the two.
  const pushed = (extreme: 'max' | 'min', isBefore: '<=' | '>='): string =>
    `${extreme}(${values
      .map(
        ({ y, rank, offset }) =>
          `${rank} ${isBefore} datum.rank ? scale('y', ${y}) - ${offset} : ${extreme === 'max' ? -1e6 : 1e6}`,
      )
      .join(', ')})`;
  const top = `(${pushed('max', '<=')} + ${pushed('min', '>=')}) / 2`;
  const centre = `min(max(${top}, -8), range('y')[0] + 4 - ${heightAbove}) + datum.offset`;
  const firstLine = `${centre} - ${labelLineHeight / 2} * (length(datum.lines) - 1)`;
  return {
    data: { values },
    mark: {
      type: 'text',
      align: 'left',
      baseline: 'middle',
      dx: 11,
      dy: { expr: `${firstLine} - scale('y', datum.y)` },
      lineHeight: labelLineHeight,
      color: { expr: 'datum.colour' },
    },
    encoding: {
      x: { field: 'x', type: 'quantitative' },
      y: { field: 'y', type: 'quantitative' },
      text: { field: 'lines' },
    },
  } as const;
}

const withChartConfig = (spec: TopLevelSpec): TopLevelSpec =>
  ({ ...spec, config: { ...chartConfig, ...spec.config } }) as TopLevelSpec;

/** The specification as JSON for the Vega-Lite editor. */
function specificationJson(spec: TopLevelSpec, description: string): string {
  const $schema = 'https://vega.github.io/schema/vega-lite/v6.json';
  return withFixedColours(JSON.stringify({ $schema, description, ...withChartConfig(spec) }));
}
