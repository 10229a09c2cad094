/** Defined by site-script.ts, which every page of the site loads first. */
declare const chunks: import('./chunks.ts').Chunks;

/** Provided by bundle.ts. */
declare const chunkGraph: import('./chunks.ts').ChunkGraph;

declare module '@observablehq/inputs' {
  export const { range, toggle, select, radio }: typeof Inputs;
}
