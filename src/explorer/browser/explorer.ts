/** The state of the page: sends actions one at a time and draws each response. */
import { fragmentOf } from '../../reports/page/run-link.ts';
import type { ActionBody, ExplorerApi, PageState } from '../api.ts';
import type { ClusterRequest, ClusterResponse } from '../cluster/protocol.ts';
import { CallsPanel } from './calls-panel.ts';
import { type ClusterElement, mountCluster } from './cluster/index.ts';
import { SpaceTimeDiagram } from './diagram.ts';
import { Page } from './dom.ts';
import { drawFinding, drawHeader } from './draw-header.ts';
import { drawOffers } from './draw-offers.ts';
import { drawComparison, drawPath, drawRecorded } from './draw-path.ts';
import { drawState } from './draw-state.ts';
import { Statecharts } from './statecharts.ts';

const pollMs = 150;

/** Whether another window has changed the session. */
const isConflict = (error: unknown): boolean =>
  (error as { readonly status?: number }).status === 409;

export class Explorer {
  readonly api: ExplorerApi;
  readonly page: Page;
  readonly diagram: SpaceTimeDiagram;
  readonly calls: CallsPanel;
  /** The latest page state; undefined until the first response. */
  state: PageState | undefined;
  isBusy = false;
  /** Whether the cluster view is playing. Meanwhile the rest of the page shows an earlier step and ignores input. */
  isPlaying = false;
  readonly #window: Window;
  readonly #statecharts: Statecharts;
  #cluster: ClusterElement | undefined;
  /** The version of the session that the cluster view shows. */
  #clusterVersion: number | undefined;
  #isPolling = false;
  #playsByItself = false;

  constructor(window: Window, api: ExplorerApi) {
    this.#window = window;
    this.api = api;
    this.page = new Page(window.document, (name, body) => void this.dispatch(name, body));
    this.diagram = new SpaceTimeDiagram(this.page);
    this.calls = new CallsPanel(this.page, api, () => this.#cluster);
    this.#statecharts = new Statecharts(this.page, () => this.#redraw());
  }

  /** Draws the run in the fragment of the URL, or else the current state. */
  load(): void {
    this.#load().catch((error) => this.showError(error));
  }

  async #load(): Promise<void> {
    const fragment = new URLSearchParams(this.#window.location.hash.slice(1));
    const [link, step] = [fragment.get('run'), Number(fragment.get('step') ?? -1)];
    const { classList } = this.page.document.body;
    classList.toggle('cluster-only', fragment.get('view') === 'cluster');
    classList.toggle('embedded', this.#window.top !== this.#window);
    // A page that shows only a new run would otherwise have nothing to tell.
    this.#playsByItself = fragment.toString() === 'view=cluster';
    this.page.setText('error', '');
    if (link !== null)
      await this.api.openLink({ link, step }).catch((error) => this.showError(error));
    this.#update(await this.api.state());
    this.#statecharts.load(await this.api.charts());
  }

  /** The URL with this fragment. A page that would lose its run in a reload also puts it into the address bar. */
  #setLink(fragment: string): string {
    const { href } = new URL(`#${fragment}`, this.#window.location.href);
    if (!this.api.keepsRun) this.#window.history.replaceState(null, '', `#${fragment}`);
    return href;
  }

  /** Sends an action and draws the response. Ignored while another action is in progress. */
  async dispatch(name: string, body: ActionBody = {}): Promise<void> {
    if (this.isBusy || this.isPlaying || this.state === undefined) return;
    this.isBusy = true;
    this.page.document.body.setAttribute('aria-busy', 'true');
    try {
      this.#update(await this.api.dispatch(name, { ...body, version: this.state.version }));
      this.page.setText('error', '');
    } catch (error) {
      this.showError(error);
      if (isConflict(error)) this.#update(await this.api.state());
    } finally {
      this.isBusy = false;
      this.page.document.body.removeAttribute('aria-busy');
    }
  }

  /** Updates the page after the user has chosen which of its parts are shown. */
  showParts(): void {
    this.calls.applySwitch();
    this.#cluster?.redraw();
    this.diagram.resize();
  }

  showError(error: unknown): undefined {
    this.page.setText('error', error instanceof Error ? error.message : String(error));
  }

  /** Draws a state that changed outside the cluster view, and refreshes the cluster view to match. */
  #update(state: PageState): void {
    const hasChanged = state.version !== this.state?.version;
    this.#draw(state);
    if (this.#cluster === undefined) this.#mountCluster();
    else if (hasChanged) void this.#cluster.refresh();
  }

  #mountCluster(): void {
    const { api, page } = this;
    const setPlaying = (isPlaying: boolean): void => {
      this.isPlaying = isPlaying;
      page.byId('stepping').inert = isPlaying;
    };
    // An iframe embedded in a lesson has no URL that could be opened separately.
    const canLink = this.#window.location.protocol !== 'about:';
    this.#cluster = mountCluster((request) => this.#requestCluster(request), {
      document: page.document,
      controlsIn: page.byId('playback'),
      stops: this.calls,
      onStep: (step) => this.calls.follow(step),
      autoplay: this.#playsByItself,
      linkTo: canLink
        ? async (file, step) => this.#setLink(await fragmentOf(file, step))
        : undefined,
      onPlay: () => setPlaying(true),
      onPause: async () => {
        setPlaying(false);
        await api.state().then(
          (state) => this.#draw(state),
          (error) => this.showError(error),
        );
      },
    });
    page.fill('cluster', [this.#cluster]);
  }

  async #requestCluster(request: ClusterRequest): Promise<ClusterResponse> {
    try {
      const response = await this.api.cluster({ ...request, version: this.#clusterVersion });
      this.#clusterVersion = response.version;
      // Playback goes on in the new run, and the verdict on the old one must not wait for a pause.
      if (request.type === 'configure' && this.isPlaying) this.#draw(await this.api.state());
      return response;
    } catch (error) {
      if (isConflict(error)) void this.#cluster?.refresh();
      throw error;
    }
  }

  #redraw(): void {
    if (this.state !== undefined) this.#draw(this.state);
  }

  #draw(state: PageState): void {
    const { page, api, state: previous } = this;
    const focused = page.document.activeElement?.getAttribute('data-key');
    this.state = state;
    drawHeader(page, state);
    this.calls.draw(state).catch((error) => this.showError(error));
    drawRecorded(page, state, previous);
    drawOffers(page, state);
    drawState(page, state, this.#statecharts);
    drawPath(page, state);
    drawComparison(page, state, previous, api);
    if (previous?.version !== state.version)
      this.#showDiagram(state).catch((error) => this.showError(error));
    this.#pollSearch().catch((error) => this.showError(error));
    if (focused) this.#refocus(focused);
  }

  async #showDiagram({ version, properties }: PageState): Promise<void> {
    this.diagram.show(this.api.diagramUrl('diagram', version));
    if (!properties.some(({ status }) => status === 'violated')) return;
    const [first] = await this.api.moments();
    if (first !== undefined && version === this.state?.version) this.diagram.setFirstRow(first.y);
  }

  /**
   * Restores the focus after a redraw replaced the focused element. A decision's button disappears once it is taken, so
   * the heading of that list gets the focus instead.
   */
  #refocus(key: string): void {
    const element = key.startsWith('offer')
      ? this.page.byId('next-heading')
      : this.page.document.querySelector<HTMLElement>(`[data-key="${CSS.escape(key)}"]`);
    element?.focus({ preventScroll: true });
  }

  /** Polls a running search and redraws only its progress. */
  async #pollSearch(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    try {
      while (this.state?.finding?.status === 'running') {
        await new Promise((resume) => setTimeout(resume, pollMs));
        const { version, finding } = await this.api.finding();
        if (version !== this.state.version && !this.isBusy && !this.isPlaying)
          this.#update(await this.api.state());
        else {
          this.state = { ...this.state, finding };
          drawFinding(this.page, this.state);
        }
      }
    } finally {
      this.#isPolling = false;
    }
  }
}
