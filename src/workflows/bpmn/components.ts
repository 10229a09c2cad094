/** Strongly connected components by Tarjan's algorithm, without recursion. */

interface Vertex<V> {
  readonly next: readonly V[];
}

/**
 * The bottom components: those that contain a cycle and have no outgoing edge. Each starts with its first-visited
 * vertex.
 */
export function bottomComponents<V extends Vertex<V>>(
  vertices: readonly V[],
): readonly (readonly V[])[] {
  const order = new Map<V, number>();
  const finished = new Set<V>();
  const stack: V[] = [];
  const components: (readonly V[])[] = [];
  const enter = (vertex: V) => {
    const index = order.size;
    order.set(vertex, index);
    return { vertex, edge: 0, index, low: index, depth: stack.push(vertex) - 1 };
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
      const members = stack.splice(frame.depth);
      const isClosed = members.every(
        (member) => member.next.length > 0 && member.next.every((to) => !finished.has(to)),
      );
      if (isClosed) components.push(members);
      for (const member of members) finished.add(member);
    }
  }
  return components;
}
