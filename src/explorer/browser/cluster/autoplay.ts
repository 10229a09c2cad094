/** Plays a cluster view while it is on the screen, again and again, until the user pauses it. */
import type { Player } from './player.ts';

/** How long the last step stays on the screen. */
const restMs = 3500;

/** `host` dispatches `input` whenever playback pauses. The player must have its first response. */
export function playWhileVisible(
  player: Player,
  host: HTMLElement,
  window: Window & typeof globalThis,
): void {
  const firstStep = player.step;
  let isVisible = false;
  let isSuspended = true;
  let rest: number | undefined;
  const hasEnded = (): boolean =>
    player.isAtEnd || player.frameAt(player.step)?.isBreakpoint === true;
  const resume = async (): Promise<void> => {
    if (!isVisible || !isSuspended || rest !== undefined) return;
    if (hasEnded()) await player.goTo(() => Math.min(firstStep, player.step));
    isSuspended = false;
    await player.play();
  };
  const observer = new window.IntersectionObserver((entries) => {
    isVisible = entries.at(-1)?.isIntersecting === true;
    if (isVisible) void resume();
    else if (player.isPlaying) {
      isSuspended = true;
      void player.pause();
    }
  });
  const stop = (): void => {
    observer.disconnect();
    window.clearTimeout(rest);
    isVisible = false;
  };
  host.addEventListener('input', () => {
    // A view that was removed has paused by itself, and resumes when it returns.
    isSuspended ||= !host.isConnected;
    if (isSuspended) return;
    if (!hasEnded()) return stop();
    isSuspended = true;
    rest = window.setTimeout(() => {
      rest = undefined;
      void resume();
    }, restMs);
  });
  // Someone who uses the view while it rests has taken over.
  for (const type of ['pointerdown', 'keydown'])
    host.addEventListener(type, () => isSuspended && stop());
  observer.observe(host);
}
