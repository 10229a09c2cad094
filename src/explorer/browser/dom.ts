/** Helpers for the DOM. Strings always become text nodes, never markup. */
import type { ActionBody } from '../api.ts';

/** A child of an element. `false` and undefined are skipped. */
export type Child = Node | string | false | undefined;
type Attributes = Readonly<Record<string, string | number | undefined>>;

export function el<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Attributes,
  children: readonly Child[],
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== undefined) element.setAttribute(name, String(value));
  appendAll(element, children);
  return element;
}

export function svg(
  tag: string,
  attributes: Readonly<Record<string, string | number>>,
  ...children: readonly (Node | string)[]
): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

export function button(
  attributes: Attributes,
  children: readonly Child[],
  onClick: () => void,
): HTMLButtonElement {
  const element = el('button', { type: 'button', ...attributes }, children);
  element.addEventListener('click', onClick);
  return element;
}

/** Gives the element a shadow root with a constructed style sheet, which no content security policy forbids. */
export function attachStyledRoot(host: HTMLElement, style: string): ShadowRoot {
  const root = host.attachShadow({ mode: 'open' });
  const window = host.ownerDocument.defaultView;
  if (window === null || root.adoptedStyleSheets === undefined) return root;
  const sheet = new window.CSSStyleSheet();
  sheet.replaceSync(style);
  root.adoptedStyleSheets = [sheet];
  return root;
}

/**
 * Appends the children one by one, since spreading the elements of a long run would exceed the limit on call arguments.
 */
function appendAll(parent: Element, children: readonly Child[]): void {
  for (const child of children) if (child) parent.append(child);
}

/** The page interface that the drawing functions use. */
export class Page {
  readonly document: Document;
  readonly dispatch: (name: string, body?: ActionBody) => void;
  /** Which `<details>` elements the user has opened or closed, so that a redraw preserves their state. */
  readonly #open = new Map<string, boolean>();

  constructor(document: Document, dispatch: Page['dispatch']) {
    this.document = document;
    this.dispatch = dispatch;
  }

  byId<T extends HTMLElement = HTMLElement>(id: string): T {
    const element = this.document.getElementById(id);
    if (element === null) throw new Error(`invariant broken: the page has no element #${id}`);
    return element as T;
  }

  input(id: string): HTMLInputElement {
    return this.byId(id);
  }

  setText(id: string, text: string): void {
    this.byId(id).textContent = text;
  }

  setVisible(id: string, isVisible: boolean): void {
    this.byId(id).hidden = !isVisible;
  }

  fill(id: string, children: readonly Child[]): void {
    this.byId(id).replaceChildren();
    appendAll(this.byId(id), children);
  }

  details(
    { key, summary, isOpen }: { key: string; summary: string; isOpen: boolean },
    attributes: Attributes,
    children: readonly Child[],
  ): HTMLElement {
    const heading = el('summary', { 'data-key': key }, [summary]);
    const element = el('details', attributes, [heading, ...children]);
    element.open = this.#open.get(key) ?? isOpen;
    element.addEventListener('toggle', () => this.#open.set(key, element.open));
    return element;
  }
}
