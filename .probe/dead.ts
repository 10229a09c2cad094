import { defineDesign, handler, worker, type Steps } from 'counterpoint/designs';
export const system = defineDesign({ name: 'dead', services: {},
  processes() {
    const h = handler(function* (d: number): Steps<number> { return d ? yield* h(0) : 0; });
    return { h, w: worker(() => h(1)) };
  },
  properties: ({ invariant }) => [invariant('i', ({ h }) => h.running < 2)] });
