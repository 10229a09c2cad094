/** Strongly connected components by Tarjan's algorithm, without recursion. */

interface Vertex<V> {
  readonly next: readonly V[];
}

/** The components that contain a cycle and that no edge leaves. Each begins with the vertex that was found first. */
export function bottomComponents<V extends Vertex<V>>(
  vertices: readonly V[],
): readonly (readonly V[])[] {
  const order = new Map<V, number>();
  const finished = new Set<V>();
  const open: V[] = [];
  const found: (readonly V[])[] = [];
  const enter = (vertex: V) => {
    const index = order.size;
    order.set(vertex, index);
    return { vertex, edge: 0, index, low: index, depth: open.push(vertex) - 1 };
  };
  for (const root of vertices) {
    if (order.has(root)) continue;
    const frames = [enter(root)];
    for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
      const next = frame.vertex.next[frame.edge++];
      if (next !== undefined) {
        if (!order.has(next)) frames.push(enter(next));
        else if (!finished.has(next)) frame.low = Math.min(frame.low, order.get(next) as number);
        continue;
      }
      frames.pop();
      const caller = frames.at(-1);
      if (caller !== undefined) caller.low = Math.min(caller.low, frame.low);
      if (frame.low < frame.index) continue;
      const members = open.splice(frame.depth);
      const isClosed = members.every(
        (one) => one.next.length > 0 && one.next.every((to) => !finished.has(to)),
      );
      if (isClosed) found.push(members);
      for (const member of members) finished.add(member);
    }
  }
  return found;
}
