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

/** At automatic speed, the wall-clock time in which one message delivery or one idle period is played. */
const automaticMs = 500;
const untimedStepMs = 700;
const prefetchFrames = 50;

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
  #queue: Promise<unknown> = Promise.resolve();
  /** The number of commands in progress. Playback time does not advance while there are any. */
  #pendingCommands = 0;
  #isPrefetching = false;

  constructor(api: ClusterApi, events: PlayerEvents) {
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

  stepForward(): Promise<unknown> {
    void this.#enqueue(() => this.#continueAtEnd());
    return this.goTo(() => this.frameAt(this.step + 1)?.step ?? this.step);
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

  dispatch(action: ClusterAction): Promise<unknown> {
    return this.#command(() => ({ type: 'act', step: this.step, atUs: this.atUs, action }));
  }

  configure(request: Extract<ClusterRequest, { readonly type: 'configure' }>): Promise<unknown> {
    return this.#command(() => request);
  }

  /** Pauses, and returns the run file up to the step that is shown. */
  async save(): Promise<ClusterResponse['file']> {
    this.isPlaying = false;
    return (await this.#command(() => ({ type: 'save', step: this.step }), true))?.file;
  }

  /** Advances playback by `elapsedMs` of real time. */
  tick(elapsedMs: number): void {
    if (!this.isPlaying || this.#pendingCommands > 0) return;
    const nextFrame = this.frameAt(this.step + 1);
    if (nextFrame !== undefined) this.#advance(this.#targetTimeUs(nextFrame, elapsedMs));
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
    if (!next.isTimed) return atUs + (gapUs * elapsedMs) / untimedStepMs;
    const latencies = this.inFlight
      .map(({ sent, ended }) => (ended?.atUs ?? 0) - sent.atUs)
      .filter((latency) => latency > 0);
    if (latencies.length > 0) return atUs + (Math.min(...latencies) * elapsedMs) / automaticMs;
    return Math.min(next.atUs, atUs + (Math.max(gapUs, 20_000) * elapsedMs) / automaticMs);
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
    if (this.frameAt(this.step + 1) === undefined && this.response?.end?.canContinue === true)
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
