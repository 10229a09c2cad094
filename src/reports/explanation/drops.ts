/** The messages that a check's limit on copies has dropped on a path. No decision shows them. */
import { droppedCopies } from '../../model/relation/dropped-copies.ts';
import type { Path } from '../../model/relation/path.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import type { Instance } from '../../model/system/instance.ts';
import { nodeAt, type State } from '../../model/system/state.ts';
import { replayPrefix } from '../../simulator/replay/replay.ts';

export interface Drop {
  readonly step: number;
  readonly text: string;
}

/** Empty if the path shows the same violation without the limit. What is sent to a node that stays down is lost anyway. */
export function neededDrops(
  instance: Instance,
  { trace, states }: Path,
  file: RunFile | undefined,
): readonly Drop[] {
  if (file?.header.copies === undefined) return [];
  const { copies, ...header } = file.header;
  const drops = trace.flatMap(({ effects }, step) =>
    droppedCopies(instance, states[step] as State, { state: states[step + 1] as State, effects })
      .filter(({ target }) => states.slice(step).some((state) => nodeAt(state, target).up))
      .map(({ from, to, message }) => ({
        step,
        text: `${message.type} from ${from} to ${to} is dropped by the limit on equal messages in flight (copies=${copies})`,
      })),
  );
  // Under other timings, a message in flight would hold back a timer.
  if (drops.length === 0 || instance.timing !== 'asynchronous') return drops;
  const { violated } = replayPrefix(instance.system, { ...file, header }).replay;
  return violated.includes(header.property ?? '') ? [] : drops;
}
