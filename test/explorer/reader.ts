/** A reader at the controls of a cluster view: the real player and session, without a page. */
import { expect } from 'vitest';
import { Player } from '../../src/explorer/browser/cluster/player.ts';
import { type ClusterOptions, clusterHandler } from '../../src/explorer/cluster/handler.ts';
import type { Frame } from '../../src/explorer/cluster/protocol.ts';
import type { AnySystem } from '../../src/index.ts';

export type Reader = Awaited<ReturnType<typeof readerOf>>;

const tickMs = 100;

export async function readerOf(system: unknown, options: ClusterOptions) {
  const handle = clusterHandler(system as AnySystem, options);
  const player = new Player(async (request) => handle(request), {
    draw() {},
    synchronized() {},
    failed: (error) => expect.soft(error).toBeUndefined(),
  });
  await player.refresh();
  const frame = () => player.frameAt(player.step) as Frame;

  /** Plays for this much of the reader's time, until playback pauses, or up to the sentence. Returns the new sentences. */
  async function play(ms: number, until?: RegExp): Promise<string> {
    const sentences: string[] = [];
    if (!player.isPlaying) await player.play();
    for (let elapsedMs = 0; elapsedMs < ms && player.isPlaying; elapsedMs += tickMs) {
      const { step } = frame().caption;
      player.tick(tickMs);
      await new Promise(setImmediate);
      if (frame().caption.step === step) continue;
      sentences.push(frame().caption.text);
      if (until?.test(frame().caption.text)) break;
    }
    return sentences.join('\n');
  }

  return {
    player,
    frame,
    play,
    async playTo(sentence: RegExp): Promise<string> {
      const sentences = await play(600_000, sentence);
      expect(frame().caption.text, sentences).toMatch(sentence);
      return sentences;
    },
    rewind: () => player.goTo(() => 0),
    crash: (...nodes: string[]) =>
      Promise.all(nodes.map((node) => player.dispatch({ type: 'crash', node }))),
    restart: (...nodes: string[]) =>
      Promise.all(nodes.map((node) => player.dispatch({ type: 'restart', node }))),
    stateOf: (node: string) => frame().nodes.find(({ id }) => id === node)?.state,
  };
}
