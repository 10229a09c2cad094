/** A counter that synchronous work advances, so that another thread can tell it from a step that does not return. */

let beats: Int32Array = new Int32Array(1);

export function heartbeat(): void {
  beats[0] = (beats[0] as number) + 1;
}

/** From now on, counts in element 0 of this shared array. */
export function shareHeartbeat(shared: Int32Array): void {
  beats = shared;
}
