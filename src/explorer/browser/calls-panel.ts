/** The trace viewer of a design within the explorer, and the switch that shows the engine's steps in its place. */
import type { ExplorerApi, PageState } from '../api.ts';
import type { ClusterElement } from './cluster/index.ts';
import type { Page } from './dom.ts';
import { mountTraceViewer, type TraceViewer } from './trace/index.ts';

export class CallsPanel {
  readonly #page: Page;
  readonly #api: ExplorerApi;
  readonly #cluster: () => ClusterElement | undefined;
  #viewer: TraceViewer | undefined;
  #state: PageState | undefined;
  /** The number of selected steps that the session has not reached yet. Meanwhile its position is out of date. */
  #seeking = 0;

  constructor(page: Page, api: ExplorerApi, cluster: () => ClusterElement | undefined) {
    this.#page = page;
    this.#api = api;
    this.#cluster = cluster;
  }

  /** False for a system that is no design, and while the page shows only the cluster view. */
  get #isActive(): boolean {
    const isClusterOnly = this.#page.document.body.classList.contains('cluster-only');
    return this.#state?.callsVersion !== undefined && !isClusterOnly;
  }

  get #showsCalls(): boolean {
    return this.#isActive && !this.#page.input('engine').checked;
  }

  /** The reader of a stored run has come for its calls, so the cluster view, which changes the run, is hidden too. */
  get isReadOnly(): boolean {
    return this.#showsCalls && this.#state?.origin !== undefined;
  }

  /** Shows either the calls or the engine's steps, as the switch says. */
  applySwitch(): void {
    const page = this.#page;
    page.document.body.classList.toggle('calls-only', this.#showsCalls);
    page.document.body.classList.toggle('read-only', this.isReadOnly);
    page.setVisible('calls', this.#showsCalls);
    page.setVisible('switch', this.#isActive);
  }

  async draw(state: PageState): Promise<void> {
    const page = this.#page;
    const previous = this.#state;
    this.#state = state;
    this.applySwitch();
    if (state.callsVersion === previous?.callsVersion) return this.follow(state.position);
    const shown = await this.#api.calls();
    if (shown === null || state.callsVersion !== this.#state.callsVersion) return;
    this.#viewer = mountTraceViewer(shown, {
      document: page.document,
      onSelect: async (step) => {
        this.#seeking++;
        await this.#cluster()?.goTo(step);
        this.#seeking--;
      },
    });
    page.fill('calls', [this.#viewer]);
    this.follow(this.#state.position);
    this.#cluster()?.redraw();
    if (previous === undefined && shown.trace.violation !== undefined) this.#viewer.focusSteps();
  }

  /** Selects the call that has last happened at this position of the path. */
  follow(step: number): void {
    if (this.#seeking === 0) this.#viewer?.showAfter(step);
  }

  describePosition(): string | undefined {
    return this.#showsCalls ? this.#viewer?.describePosition() : undefined;
  }

  /** The position of the previous or next call, or engine step. Undefined at the end, and for a system that is no design. */
  stopFrom(step: number, direction: -1 | 1): number | undefined {
    if (!this.#isActive) return undefined;
    if (this.#showsCalls) return this.#viewer?.stopFrom(step, direction);
    return step + direction > (this.#state?.last ?? 0) ? undefined : Math.max(0, step + direction);
  }
}
