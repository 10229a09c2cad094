/** The statechart of the selected process, with its active states highlighted. */
import type { PageState } from '../api.ts';
import type { DrawnCharts } from '../machine-charts.ts';
import { button, type Child, el, type Page } from './dom.ts';

type Process = PageState['nodes'][number]['processes'][number];

export class Statecharts {
  readonly #page: Page;
  readonly #redraw: () => void;
  #charts: DrawnCharts = {};
  #selected: Process | undefined;

  constructor(page: Page, redraw: () => void) {
    this.#page = page;
    this.#redraw = redraw;
  }

  load(charts: DrawnCharts): void {
    this.#charts = charts;
    this.#redraw();
  }

  /** The button that shows or hides the chart of the process. */
  toggle(process: Process): Child {
    if (this.#charts[process.chart] === undefined)
      // A link can open a run whose parameters select a machine that has no pre-rendered chart.
      return (
        Object.keys(this.#charts).length > 0 &&
        el('p', { class: 'faint' }, [
          'This page has no statechart for it, because the run has different parameters. Save the run file and ' +
            'explore that.',
        ])
      );
    const isShown = this.#selected?.address === process.address;
    const key = `chart ${process.address}`;
    const attributes = { class: 'chart-of', 'data-key': key, 'aria-pressed': String(isShown) };
    return button(attributes, ['Statechart'], () => {
      this.#selected = isShown ? undefined : process;
      this.#redraw();
      if (!isShown) this.#page.byId('machine').scrollIntoView({ block: 'nearest' });
    });
  }

  draw({ nodes }: PageState): void {
    const selected = this.#selected;
    const running = nodes
      .flatMap(({ processes }) => processes)
      .find(({ address }) => address === selected?.address);
    const key = (running ?? selected)?.chart ?? '';
    const svg = this.#charts[key];
    this.#page.setVisible('machine', svg !== undefined);
    if (selected === undefined || svg === undefined) return;
    const host = this.#page.byId('chart');
    if (host.dataset.chart !== key) insertSvg(host, svg);
    host.dataset.chart = key;
    for (const state of host.querySelectorAll<SVGElement>('[data-state]'))
      state.classList.toggle('live', running?.live.includes(state.dataset.state ?? '') === true);
    const status =
      running === undefined ? 'not running' : running.state === '' ? 'up' : `in ${running.state}`;
    this.#page.setText('live', `${selected.address} is ${status}.`);
    const firstActiveState = host.querySelector('[data-state].live');
    if (firstActiveState !== null) scrollWithin(host, firstActiveState);
  }
}

/** Inserts a statechart SVG into `host`. Names in the SVG were escaped when it was rendered. */
function insertSvg(host: HTMLElement, text: string): void {
  const parsed = new DOMParser().parseFromString(text, 'image/svg+xml').querySelector('svg');
  if (parsed === null) return;
  const svg = host.ownerDocument.importNode(parsed, true);
  host.replaceChildren(svg);
  // Shrinks to fit, but not below a readable size.
  const { width } = svg.viewBox.baseVal;
  svg.style.width = `${width * Math.max(0.85, Math.min(1, host.clientWidth / width))}px`;
  svg.style.height = 'auto';
}

/** Scrolls `host` to reveal the element. Unlike `scrollIntoView`, this does not scroll the page. */
function scrollWithin(host: HTMLElement, element: Element): void {
  const bounds = element.getBoundingClientRect();
  const hostBounds = host.getBoundingClientRect();
  if (bounds.left < hostBounds.left || bounds.right > hostBounds.right)
    host.scrollLeft += bounds.left - hostBounds.left - hostBounds.width / 3;
  if (bounds.top < hostBounds.top || bounds.bottom > hostBounds.bottom)
    host.scrollTop += bounds.top - hostBounds.top - hostBounds.height / 3;
}
