/** Puts the parts of the cluster view together, in a shadow root with its own style. */
import type { RunFile } from '../../../model/index.ts';
import { withExactData } from '../../../model/relation/exact-json.ts';
import type {
  ClusterAction,
  ClusterApi,
  ClusterResponse,
  NodePanel,
} from '../../cluster/protocol.ts';
import { attachStyledRoot, button, el } from '../dom.ts';
import { playWhileVisible } from './autoplay.ts';
import { NodeList } from './node-list.ts';
import { Player, type Stops } from './player.ts';
import { SetupForm } from './setup-form.ts';
import { Stage } from './stage.ts';
import { clusterStyle } from './style.ts';
import { formatClock, setText, Toolbar } from './toolbar.ts';

export interface MountOptions {
  /** The accessible name. */
  readonly title?: string | undefined;
  /** Plays while the view is on the screen, and starts again at the end. Ignored if the user prefers reduced motion. */
  readonly autoplay?: boolean | undefined;
  /** Shows only the drawing, the sentence and the playback controls. */
  readonly compact?: boolean | undefined;
  /** The document that will contain the view. Needed when mounting inside an iframe. */
  readonly document?: Document;
  /** An element of the page that gets the playback controls, which then serve the whole page. */
  readonly controlsIn?: HTMLElement;
  readonly stops?: Stops;
  /** Returns a URL that opens the run at the step. If given, the view has a button that copies the link. */
  readonly linkTo?: ((file: RunFile, step: number) => Promise<string>) | undefined;
  /** Called when playback is paused and the session is at the step that is shown. */
  readonly onPause?: () => void | Promise<void>;
  readonly onPlay?: () => void;
  /** Called whenever a step is drawn, also during playback. */
  readonly onStep?: (step: number) => void;
}

/**
 * The cluster view's element. It dispatches `input` whenever playback pauses, and stops playing when it is removed from
 * the page.
 */
export interface ClusterElement extends HTMLElement {
  /** The time that is shown, in ms. */
  value: number;
  /** Shows the session's current step, after something else has changed the session. */
  refresh(): Promise<unknown>;
  /** Draws the same step again, after the page's `stops` have changed. */
  redraw(): void;
  /** Pauses, and shows the state after this number of steps. */
  goTo(step: number): Promise<unknown>;
  /** Pauses, and returns the whole run, also after a rewind. */
  runFile(): Promise<RunFile | undefined>;
}

/** Caps the time between two animation frames, which can be long in a background tab. */
const maxTickMs = 100;

export function mountCluster(api: ClusterApi, options: MountOptions = {}): ClusterElement {
  return new ClusterView(api, options).host;
}

class ClusterView {
  readonly host: ClusterElement;
  readonly #options: MountOptions;
  readonly #window: (Window & typeof globalThis) | null;
  readonly #reducedMotion: MediaQueryList | undefined;
  readonly #player: Player;
  readonly #toolbar: Toolbar;
  readonly #form: SetupForm;
  readonly #status = el('p', { class: 'status', role: 'status' }, []);
  readonly #end = el('p', { class: 'end faint' }, []);
  readonly #event = el('p', { class: 'event' }, []);
  readonly #lastFault = el('p', { class: 'earlier faint' }, []);
  readonly #notice = el('p', { class: 'notice', role: 'alert' }, []);
  readonly #body = el('div', { class: 'body' }, []);
  readonly #healButton: HTMLButtonElement;
  #parts: { readonly ids: string; readonly stage: Stage; readonly list: NodeList } | undefined;
  #drawnResponse: ClusterResponse | undefined;
  #isAnimating = false;

  constructor(api: ClusterApi, options: MountOptions) {
    const owner = options.document ?? document;
    this.#options = options;
    this.#window = owner.defaultView;
    this.#reducedMotion = this.#window?.matchMedia?.('(prefers-reduced-motion: reduce)');
    const player = new Player(
      api,
      {
        draw: () => this.#draw(),
        synchronized: () => this.#onPaused(),
        failed: (error) => this.#fail(error),
      },
      options.stops,
    );
    this.#player = player;
    this.#toolbar = new Toolbar(player, options.stops);
    this.#form = new SetupForm((request) => {
      this.#notify('');
      void player.configure(request);
    });
    this.#healButton = button({ hidden: '' }, ['Heal all links'], () =>
      this.#dispatch({ type: 'heal', links: player.frameAt(player.step)?.cuts ?? [] }),
    );
    this.host = Object.assign(owner.createElement('div'), {
      className: 'cluster-view',
      value: 0,
      refresh: () => player.refresh(),
      redraw: () => this.#draw(),
      goTo: (step: number) => this.#toolbar.goTo(() => step),
      runFile: () => this.#runFile(),
    });
    attachStyledRoot(this.host, clusterStyle).append(this.#layout());
    if (options.controlsIn !== undefined) {
      attachStyledRoot(options.controlsIn, clusterStyle).append(this.#toolbar.element);
      this.#toolbar.element.addEventListener('keydown', (event) => this.#onKey(event));
    }
    void player.refresh().then(() => {
      if (options.autoplay && this.#window !== null && this.#reducedMotion?.matches === false)
        playWhileVisible(player, this.host, this.#window);
    });
  }

  #layout(): HTMLElement {
    const { title = 'Cluster view', linkTo, compact } = this.#options;
    const className = compact ? 'view compact' : 'view';
    const view = el('div', { class: className, role: 'group', 'aria-label': title, tabindex: -1 }, [
      this.#toolbar.element,
      el('div', { class: 'caption' }, [this.#event, this.#status, ' ', this.#end]),
      this.#body,
      this.#lastFault,
      this.#notice,
      el('div', { class: 'footer' }, [
        el('span', { class: 'faint' }, [
          'Click a node to crash or restart it, a link to cut it, a message to drop it.',
        ]),
        this.#healButton,
        button({}, ['Save run'], () => void this.#save()),
        linkTo && button({}, ['Copy link'], () => void this.#copyLink(linkTo)),
      ]),
      this.#form.element,
    ]);
    view.addEventListener('keydown', (event) => this.#onKey(event));
    return view;
  }

  #onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    // Outside the shadow root the event's target is the host, so the page would treat typing as keyboard shortcuts.
    if ((event.target as Element).matches('input, select')) {
      event.stopPropagation();
      return;
    }
    const command = {
      p: () => this.#toolbar.toggle(),
      arrowleft: () => this.#toolbar.stepBack(),
      arrowright: () => this.#toolbar.stepForward(),
    }[event.key.toLowerCase()];
    if (command === undefined) return;
    command();
    event.preventDefault();
    event.stopPropagation();
  }

  #dispatch(action: ClusterAction): void {
    this.#notify('');
    void this.#player.dispatch(action);
  }

  #draw(): void {
    const { response, step, atUs, inFlight, isPlaying } = this.#player;
    const frame = this.#player.frameAt(step);
    if (response === undefined || frame === undefined) return;
    const { stage, list } = this.#partsFor(frame.nodes);
    const { isNarrated } = response.setup;
    const isNewResponse = response !== this.#drawnResponse;
    if (isNewResponse) this.#form.draw(response.setup);
    this.#form.element.hidden = isNarrated;
    this.#drawnResponse = response;
    this.host.value = atUs / 1000;
    this.#options.onStep?.(step);
    this.#toolbar.draw(frame);
    if (isNewResponse) stage.setUsedLinks(frame.nodes, response.links);
    stage.draw(frame, inFlight, atUs, this.#reducedMotion?.matches === true);
    list.draw(frame);
    this.#healButton.hidden = frame.cuts.length === 0;
    const { kind, words } = frame.status;
    const isRoutine = kind === 'unknown' || (isNarrated && kind !== 'violated');
    const end = this.#player.isAtEnd && kind !== 'violated' ? response.end?.words : undefined;
    this.#status.dataset.kind = isRoutine ? 'unknown' : kind;
    setText(this.#status, isRoutine ? '' : words);
    setText(this.#end, end ?? (this.#player.isQuiet ? 'The run has moved on since.' : ''));
    // Sentences follow each other too fast to be read aloud, unless playback holds on them.
    this.#event.ariaLive = isPlaying ? 'off' : 'polite';
    setText(this.#event, frame.caption.text);
    const { lastFault, isTimed } = frame;
    setText(
      this.#lastFault,
      lastFault
        ? `Earlier${isTimed ? `, at ${formatClock(lastFault.atUs)}` : ''}: ${lastFault.text}`
        : '',
    );
    if (isPlaying && !this.#isAnimating) this.#animate();
  }

  #partsFor(nodes: readonly NodePanel[]): { readonly stage: Stage; readonly list: NodeList } {
    const ids = nodes.map(({ id }) => id).join();
    if (this.#parts?.ids === ids) return this.#parts;
    const dispatch = (action: ClusterAction): void => this.#dispatch(action);
    this.#parts = {
      ids,
      stage: new Stage(nodes, dispatch),
      list: new NodeList(nodes, dispatch),
    };
    this.#body.replaceChildren(this.#parts.stage.element, this.#parts.list.element);
    return this.#parts;
  }

  #animate(): void {
    this.#isAnimating = true;
    this.#options.onPlay?.();
    let previousFrameMs: number | undefined;
    const onAnimationFrame = (now: number): void => {
      if (!this.host.isConnected && this.#player.isPlaying) void this.#player.pause();
      this.#player.tick(Math.min(maxTickMs, now - (previousFrameMs ?? now)));
      previousFrameMs = now;
      this.#isAnimating = this.#player.isPlaying;
      if (this.#isAnimating) this.#window?.requestAnimationFrame(onAnimationFrame);
    };
    this.#window?.requestAnimationFrame(onAnimationFrame);
  }

  async #onPaused(): Promise<void> {
    await this.#options.onPause?.();
    this.host.dispatchEvent(new Event('input', { bubbles: true }));
  }

  #fail(error: unknown): void {
    this.#notify(error instanceof Error ? error.message : String(error), true);
    this.#form.invalidate();
    this.#drawnResponse = undefined;
    void this.#options.onPause?.();
  }

  #notify(text: string, isError = false): void {
    this.#notice.classList.toggle('error', isError);
    setText(this.#notice, text);
  }

  async #runFile(): Promise<RunFile | undefined> {
    const text = (await this.#player.save())?.text;
    const lines = text
      ?.trimEnd()
      .split('\n')
      .map((line) => withExactData(JSON.parse(line)));
    return lines && { header: lines[0], decisions: lines.slice(1, -1), footer: lines.at(-1) };
  }

  async #save(): Promise<void> {
    const file = await this.#player.save();
    if (file === undefined) return;
    const href = URL.createObjectURL(new Blob([file.text], { type: 'application/jsonl' }));
    el('a', { href, download: file.name }, []).click();
    setTimeout(() => URL.revokeObjectURL(href), 10_000);
  }

  async #copyLink(linkTo: NonNullable<MountOptions['linkTo']>): Promise<void> {
    const file = await this.#runFile();
    if (file === undefined) return;
    const href = await linkTo(file, this.#player.step);
    const isCopied = await this.#window?.navigator.clipboard?.writeText(href).then(
      () => true,
      () => false,
    );
    this.#notify('');
    this.#notice.append(el('a', { href }, ['Link to this run']), isCopied ? ' (copied)' : '');
  }
}
