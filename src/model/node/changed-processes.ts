/** The processes that differ between two states of a node. A node can have thousands, of which a step changes few. */
import type { Address } from '../machine/effects.ts';
import { indexOfProcess, type RunningProcess } from './node.ts';

/** The processes of `after`, in its order, that are not in `before` or that have one of the addresses in `also`. */
export function changedProcesses(
  before: readonly RunningProcess[],
  after: readonly RunningProcess[],
  also: Iterable<Address>,
): RunningProcess[] {
  const places: number[] = [];
  for (let from = 0, to = 0; to < after.length;) {
    const old = from < before.length ? before[from] : undefined;
    const process = after[to] as RunningProcess;
    if (old === process) {
      from++;
      to++;
    } else if (old?.address === process.address) {
      from++;
      places.push(to++);
    } else if (old !== undefined && old.address < process.address) from++;
    else places.push(to++);
  }
  for (const address of also) {
    const place = indexOfProcess(after, address);
    if (place >= 0 && !places.includes(place))
      places.splice(places.findLastIndex((other) => other < place) + 1, 0, place);
  }
  return places.map((place) => after[place] as RunningProcess);
}
