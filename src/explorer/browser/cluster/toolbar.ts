/** The playback controls: play and pause, single steps, the time slider and the speed. */
import type { Frame } from '../../cluster/protocol.ts';
import { button, el, svg } from '../dom.ts';
import type { Player, Stops } from './player.ts';

const speeds = [
  ['auto', 'automatic'],
  ['0.01', '1/100 speed'],
  ['0.03', '1/30 speed'],
  ['0.1', '1/10 speed'],
  ['0.3', '1/3 speed'],
  ['1', 'real time'],
] as const;

export class Toolbar {
  readonly element: HTMLElement;
  readonly #player: Player;
  readonly #stops: Stops | undefined;
  readonly #playButton: HTMLButtonElement;
  readonly #slider = el(
    'input',
    { type: 'range', min: 0, max: 0, step: 'any', 'aria-label': 'Time' },
    [],
  );
  readonly #clock = el('span', { class: 'clock' }, []);
  #isDragging = false;

  constructor(player: Player, stops: Stops | undefined) {
    this.#player = player;
    this.#stops = stops;
    this.#playButton = button({ class: 'play primary' }, ['Play'], () => this.toggle());
    const icon = (d: string, label: string, action: () => unknown): HTMLElement => {
      const symbol = svg(
        'svg',
        { viewBox: '0 0 12 12', 'aria-hidden': 'true' },
        svg('path', { d }),
      );
      return button(
        { class: 'icon', 'aria-label': label, title: label },
        [symbol],
        () => void action(),
      );
    };
    const speed = el(
      'select',
      { 'aria-label': 'Speed' },
      speeds.map(([value, text]) => el('option', { value }, [text])),
    );
    // Outside the view, `input` means that playback has paused.
    speed.addEventListener('input', (event) => event.stopPropagation());
    speed.addEventListener('change', () => {
      player.speed = speed.value === 'auto' ? 'auto' : Number(speed.value);
    });
    this.#slider.addEventListener('input', (event) => {
      event.stopPropagation();
      // Pause first, so that the steps played so far are kept in the session.
      if (player.isPlaying) void player.pause();
      this.#isDragging = true;
      player.preview(() => Number(this.#slider.value));
    });
    this.#slider.addEventListener('change', async () => {
      await player.pause();
      this.#isDragging = false;
    });
    this.element = el('div', { class: 'toolbar', role: 'toolbar', 'aria-label': 'Playback' }, [
      this.#playButton,
      icon('M2 2v8M9.5 2l-4 4 4 4', 'Go to start', () => this.goTo(() => 0)),
      icon('M8 2L4 6l4 4', 'Previous step', () => this.stepBack()),
      icon('M4 2l4 4-4 4', 'Next step', () => this.stepForward()),
      icon('M10 2v8M2.5 2l4 4-4 4', 'Go to end', () => player.goToEnd()),
      speed,
      el('span', { class: 'time' }, [this.#slider, this.#clock]),
    ]);
  }

  toggle(): void {
    if (this.#stops?.isReadOnly && this.#player.isAtEnd) void this.goTo(() => 0);
    void (this.#player.isPlaying ? this.#player.pause() : this.#player.play());
  }

  stepBack(): void {
    const player = this.#player;
    void this.goTo(
      () =>
        this.#stops?.stopFrom(player.step, -1) ??
        player.frameAt(player.step - 1)?.caption.step ??
        0,
    );
  }

  stepForward(): void {
    const player = this.#player;
    const next = (): number | undefined => this.#stops?.stopFrom(player.step, 1);
    if (next() === undefined && !this.#stops?.isReadOnly) void player.stepForward();
    else void this.goTo(() => next() ?? player.step);
  }

  goTo(step: () => number): Promise<unknown> {
    if (this.#player.isPlaying) void this.#player.pause();
    return this.#player.goTo(step);
  }

  draw({ step, isTimed }: Frame): void {
    const { isPlaying, atUs, response } = this.#player;
    setText(this.#playButton, isPlaying ? 'Pause' : 'Play');
    const position = this.#stops?.describePosition() ?? `step ${step}`;
    setText(this.#clock, isTimed ? formatClock(atUs) : position);
    this.#slider.setAttribute('aria-valuetext', this.#clock.textContent ?? '');
    if (this.#isDragging) return;
    this.#slider.max = String(Math.max(atUs, response?.last.atUs ?? 0));
    this.#slider.value = String(atUs);
  }
}

/** Sets an element's text only if it has changed, so that a screen reader does not repeat it. */
export function setText(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/** `1,250 ms`, `12.2 s` or `2:00 min`. */
export function formatClock(us: number): string {
  if (us < 10_000_000) return `${Math.round(us / 1000).toLocaleString('en')} ms`;
  if (us < 60_000_000) return `${(us / 1_000_000).toFixed(1)} s`;
  const seconds = Math.floor(us / 1_000_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')} min`;
}
