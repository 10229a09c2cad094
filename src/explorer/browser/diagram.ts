/** The space-time diagram of the path, with its zoom. */
import type { Page } from './dom.ts';

/** The height of the row of node names in the SVG, unless a violation is named above it. */
const namesHeight = 28;

export class SpaceTimeDiagram {
  readonly #page: Page;
  readonly #picture: HTMLImageElement;
  /** The zoom factor. If undefined, the diagram has its natural size, capped at the page width. */
  #zoom: number | undefined;
  #headerHeight = namesHeight;

  constructor(page: Page) {
    this.#page = page;
    this.#picture = page.byId('picture');
    this.#picture.alt = 'Space-time diagram of the path so far; the story describes it in words.';
    this.#picture.addEventListener('load', () => {
      this.resize();
      page.byId('drawing').scrollTop = page.byId('drawing').scrollHeight;
    });
    for (const type of ['load', 'error'])
      this.#picture.addEventListener(type, () => page.byId('drawing').removeAttribute('aria-busy'));
  }

  /** Keeps everything above the first row visible. */
  setFirstRow(y: number): void {
    this.#headerHeight = y - 8;
    this.resize();
  }

  show(url: string): void {
    this.#headerHeight = namesHeight;
    this.#page.byId('drawing').setAttribute('aria-busy', 'true');
    this.#picture.src = url;
    this.#page.byId<HTMLImageElement>('names').src = url;
  }

  zoomBy(factor: number): void {
    const scale = this.#picture.clientWidth / this.#picture.naturalWidth;
    this.#zoom = Math.min(4, Math.max(0.25, scale * factor));
    this.resize();
  }

  fit(): void {
    this.#zoom = this.#fittingScale();
    this.resize();
  }

  #fittingScale(): number {
    return this.#page.byId('drawing').clientWidth / this.#picture.naturalWidth;
  }

  resize(): void {
    const fittingScale = this.#fittingScale();
    const scale = this.#zoom ?? Math.min(1, fittingScale);
    for (const id of ['picture', 'names', 'heads'])
      this.#page.byId(id).style.width = `${this.#picture.naturalWidth * scale}px`;
    // A sticky, cropped copy of the picture keeps the node names visible.
    const { style } = this.#page.byId('heads');
    style.height = `${this.#headerHeight * scale}px`;
    style.marginBottom = `${-this.#headerHeight * scale}px`;
  }
}
