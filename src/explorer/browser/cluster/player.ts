/** The playback engine of the cluster view: it plays frames, prefetches the next ones, and sends the user's actions. */
import type {
  ClusterAction,
  ClusterApi,
  ClusterRequest,
  ClusterResponse,
  Flight,
  Frame,
} from '../../cluster/protocol.ts';

export interface PlayerEvents {
  readonly draw: () => void;
  /** Called when playback is paused and the session is at the displayed step. */
  readonly synchronized: () => void | Promise<void>;
  readonly failed: (error: unknown) => void;
}

/** Lets a page count the steps of a run in its own way. Where it returns undefined, the toolbar's own way applies. */
export interface Stops {
  /** The step before or after `step` at which Previous and Next stop. */
  stopFrom(step: number, direction: -1 | 1): number | undefined;
  describePosition(): string | undefined;
  /** Whether the run is only shown, so that the simulator must not continue it at its end. */
  readonly isReadOnly: boolean;
}

/** At automatic speed, the wall-clock time in which one message delivery or one idle period is played. */
const automaticMs = 500;
const untimedStepMs = 700;
const prefetchFrames = 50;
/** How far Next goes if no sentence is near. Heartbeats never end, so a search for one might not either. */
const quietSteps = 10;
/** In a narrated run, the longest wall-clock time between two sentences. */
const maxTransitionMs = 1200;
/** How long playback holds on a call of a run that is only shown. */
const callMs = 1200;
const readingMs = (text: string): number => 500 + 35 * text.length;

export class Player {
  /** The latest response of the session; undefined until the first one arrives. */
  response: ClusterResponse | undefined;
  step = 0;
  atUs = 0;
  isPlaying = false;
  /** The playback speed, as the ratio of virtual time to real time. */
  speed: number | 'auto' = 'auto';
  readonly #api: ClusterApi;
  readonly #events: PlayerEvents;
  readonly #stops: Stops | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  /** The number of commands in progress. Playback time does not advance while there are any. */
  #pendingCommands = 0;
  #isPrefetching = false;
  /** The wall-clock time for which playback still holds on a sentence. */
  #holdMs = 0;
  /** The step at which playback has first shown each sentence. */
  readonly #firstShown = new Map<string, number>();

  constructor(api: ClusterApi, events: PlayerEvents, stops?: Stops) {
    this.#stops = stops;
    this.#api = api;
    this.#events = events;
  }

  frameAt(step: number): Frame | undefined {
    const frames = this.response?.frames ?? [];
    return frames[step - (frames[0]?.step ?? 0)];
  }

  get inFlight(): readonly Flight[] {
    const { step } = this;
    return (this.response?.messages ?? []).filter(
      ({ sent, ended }) => sent.step <= step && (ended === undefined || step < ended.step),
    );
  }

  /** Shows the session's current step. */
  refresh(): Promise<unknown> {
    return this.#enqueue(async () => this.#show(await this.#api({ type: 'frames' })));
  }

  play(): Promise<unknown> {
    return this.#enqueue(async () => {
      await this.#continueAtEnd();
      this.#holdMs = 0;
      this.isPlaying = true;
    });
  }

  pause(): Promise<unknown> {
    this.isPlaying = false;
    return this.#command(() => ({ type: 'seek', step: this.step }), true);
  }

  /** Pauses and seeks to a step. `step` is evaluated only after earlier commands have finished. */
  goTo(step: () => number): Promise<unknown> {
    this.isPlaying = false;
    return this.#command(() => ({ type: 'seek', step: step() }));
  }

  /** Goes to the end, or like playback to the first violation. */
  goToEnd(): Promise<unknown> {
    if (this.isPlaying) void this.pause();
    return this.#command(() => ({ type: 'seek', step: this.endStep, from: this.step }));
  }

  /** Goes to the next step that has a sentence, or to the end. If neither is near, it goes a few steps. */
  stepForward(): Promise<unknown> {
    this.isPlaying = false;
    let target: number | undefined;
    void this.#enqueue(async () => {
      await this.#continueAtEnd();
      // Playback may have used up most of the frames.
      if (this.#nextStop() === undefined)
        this.response = await this.#api({ type: 'frames', step: this.step });
      const end = this.response?.end && this.response.frames.at(-1);
      target = (this.#nextStop() ?? end)?.step ?? this.step + quietSteps;
    });
    return this.goTo(() => target ?? this.step);
  }

  /** Whether the run goes on after its last sentence, and no other one is near. */
  get isQuiet(): boolean {
    const hasSentence = this.frameAt(this.step)?.caption.step === this.step;
    return !hasSentence && this.response?.end === undefined && this.#nextStop() === undefined;
  }

  /** Whether nothing follows the step that is shown. */
  get isAtEnd(): boolean {
    return this.frameAt(this.step + 1) === undefined && this.response?.end !== undefined;
  }

  /**
   * The last step so far. If that is no later than now, as after an action, the run goes on to its end. It may have
   * none, so it goes only as far as the frames.
   */
  get endStep(): number {
    if (this.response === undefined) return this.step;
    const { last, frames } = this.response;
    if (last.atUs > this.atUs) return last.step;
    const violation = frames.find(({ step, isBreakpoint }) => step > this.step && isBreakpoint);
    return Math.max(this.step, last.step, (violation ?? frames.at(-1))?.step ?? 0);
  }

  #nextStop(): Frame | undefined {
    return this.response?.frames.find(
      ({ step, caption, isBreakpoint }) =>
        step > this.step && (caption.step === step || isBreakpoint),
    );
  }

  /** The time for which playback holds on this step. A default sentence that recurs, as of a heartbeat, is read once. */
  #timeToReadMs(): number {
    if (this.#stops?.isReadOnly)
      return this.#stops.stopFrom(this.step - 1, 1) === this.step ? callMs : 0;
    const caption = this.frameAt(this.step)?.caption;
    if (this.speed !== 'auto' || caption?.step !== this.step) return 0;
    const isRepeated = (this.#firstShown.get(caption.text) ?? this.step) < this.step;
    if (!isRepeated) this.#firstShown.set(caption.text, this.step);
    return isRepeated && !this.response?.setup.isNarrated ? 0 : readingMs(caption.text);
  }

  /**
   * Displays a point in time without changing the session's position. Ignored while more than one command is in
   * progress.
   */
  preview(atUs: () => number): void {
    this.isPlaying = false;
    if (this.#pendingCommands > 1) return;
    void this.#enqueue(async () => this.#show(await this.#api({ type: 'frames', atUs: atUs() })));
  }

  async dispatch(action: ClusterAction): Promise<void> {
    await this.#command(() => ({ type: 'act', step: this.step, atUs: this.atUs, action }));
    this.#firstShown.clear();
    this.#holdMs = this.#timeToReadMs();
  }

  configure(request: Extract<ClusterRequest, { readonly type: 'configure' }>): Promise<unknown> {
    this.#firstShown.clear();
    return this.#command(() => request);
  }

  /** Pauses, and returns the file of the whole run. */
  async save(): Promise<ClusterResponse['file']> {
    this.isPlaying = false;
    return (await this.#command(() => ({ type: 'save', step: this.step }), true))?.file;
  }

  /** Advances playback by `elapsedMs` of real time. */
  tick(elapsedMs: number): void {
    if (!this.isPlaying || this.#pendingCommands > 0) return;
    this.#holdMs = this.speed === 'auto' ? this.#holdMs - elapsedMs : 0;
    if (this.#holdMs > 0) return;
    const nextFrame = this.frameAt(this.step + 1);
    if (nextFrame !== undefined)
      this.#advance(
        Math.max(this.#targetTimeUs(nextFrame, elapsedMs), this.#hurriedTimeUs(elapsedMs)),
      );
    if (this.isPlaying && this.frameAt(this.step + prefetchFrames) === undefined) {
      if (this.response?.end === undefined) this.#prefetch();
      else if (nextFrame === undefined) void this.pause();
    }
    this.#events.draw();
  }

  #targetTimeUs(next: Frame, elapsedMs: number): number {
    const { speed, atUs } = this;
    const gapUs = next.atUs - (this.frameAt(this.step)?.atUs ?? 0);
    if (speed !== 'auto') return atUs + speed * elapsedMs * 1000;
    // The steps between two calls are hidden, so they take no time.
    if (this.#stops?.isReadOnly) return Number.POSITIVE_INFINITY;
    if (!next.isTimed) return atUs + (gapUs * elapsedMs) / untimedStepMs;
    const latencies = this.inFlight
      .map(({ sent, ended }) => (ended?.atUs ?? 0) - sent.atUs)
      .filter((latency) => latency > 0);
    if (latencies.length > 0) return atUs + (Math.min(...latencies) * elapsedMs) / automaticMs;
    return Math.min(next.atUs, atUs + (Math.max(gapUs, 20_000) * elapsedMs) / automaticMs);
  }

  /** The time that a narrated run must reach, so that the next sentence comes soon. */
  #hurriedTimeUs(elapsedMs: number): number {
    const to = this.#nextStop();
    if (this.speed !== 'auto' || !this.response?.setup.isNarrated || to === undefined) return 0;
    const from =
      this.frameAt(this.frameAt(this.step)?.caption.step ?? 0) ?? this.response.frames[0];
    return this.atUs + ((to.atUs - (from?.atUs ?? 0)) * elapsedMs) / maxTransitionMs;
  }

  #advance(targetUs: number): void {
    for (let next = this.frameAt(this.step + 1); next; next = this.frameAt(this.step + 1)) {
      this.atUs = Math.min(targetUs, next.atUs);
      if (next.atUs > targetUs) return;
      this.step = next.step;
      if (next.isBreakpoint) {
        void this.pause();
        return;
      }
      this.#holdMs = this.#timeToReadMs();
      if (this.#holdMs > 0) return;
    }
  }

  #prefetch(): void {
    if (this.#isPrefetching) return;
    this.#isPrefetching = true;
    this.#queue = this.#queue
      .then(async () => {
        this.response = await this.#api({ type: 'frames', step: this.step });
      })
      .catch((error) => this.#fail(error))
      .finally(() => {
        this.#isPrefetching = false;
      });
  }

  async #continueAtEnd(): Promise<void> {
    if (this.isAtEnd && this.response?.end?.canContinue === true)
      this.#show(await this.#api({ type: 'continue', step: this.step }));
  }

  #command(request: () => ClusterRequest, keepsTime = false): Promise<ClusterResponse | undefined> {
    return this.#enqueue(async () => {
      const response = await this.#api(request());
      this.#show(keepsTime ? { ...response, atUs: this.atUs } : response);
      if (!this.isPlaying) await this.#events.synchronized();
      return response;
    });
  }

  #enqueue<T>(task: () => Promise<T>): Promise<T | undefined> {
    this.#pendingCommands++;
    const done = this.#queue
      .then(task)
      .catch((error) => this.#fail(error))
      .finally(() => {
        this.#pendingCommands--;
        this.#events.draw();
      });
    this.#queue = done;
    return done;
  }

  #show(response: ClusterResponse): void {
    this.response = response;
    this.step = response.step;
    this.atUs = response.atUs;
    this.#events.draw();
  }

  #fail(error: unknown): undefined {
    this.isPlaying = false;
    this.#events.failed(error);
  }
}
