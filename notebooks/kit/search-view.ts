/** The script of the search page. The query is in the address, so that the Back button returns to the results. */
import { createSearch, type Result, type Section } from './search.ts';

/** Set by assets/sections.js. */
declare const sections: readonly Section[];

const maxResults = 40;

function create(tag: string, ...children: (Node | string)[]): HTMLElement {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

function itemOf({ kind, url, title, heading, excerpt }: Result): HTMLElement {
  const parts = excerpt.map((part, index) => (index % 2 === 1 ? create('mark', part) : part));
  const name = create('strong', heading === '' ? title : `${title} › ${heading}`);
  const link = create('a', create('small', kind), ' ', name, ' ', create('span', ...parts));
  link.setAttribute('href', url);
  return create('li', link);
}

export function mountSearch(): void {
  const search = createSearch(sections);
  const field = document.getElementById('query') as HTMLInputElement;
  const list = document.getElementById('results') as HTMLElement;
  const show = (): void => {
    const query = field.value.trim();
    history.replaceState(null, '', query === '' ? '#' : `#${new URLSearchParams({ q: query })}`);
    const results = search(query);
    list.replaceChildren(...results.slice(0, maxResults).map(itemOf));
    const count = results.length === 1 ? '1 page matches' : `${results.length} pages match`;
    const rest = results.length > maxResults ? `; these are the first ${maxResults}` : '';
    const status = results.length === 0 ? `No page matches “${query}”.` : `${count}${rest}.`;
    document.getElementById('count')?.replaceChildren(query === '' ? '' : status);
  };
  const showAddress = (): void => {
    field.value = new URLSearchParams(location.hash.slice(1)).get('q') ?? field.value;
    if (field.value !== '') show();
  };
  field.addEventListener('input', show);
  addEventListener('hashchange', showAddress);
  addEventListener('keydown', (event) => {
    const stops: HTMLElement[] = [field, ...list.querySelectorAll('a')];
    const at = stops.indexOf(event.target as HTMLElement);
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === 'Enter' && at === 0 && !event.isComposing) stops[1]?.click();
    if (step === undefined || at < 0) return;
    event.preventDefault();
    stops[at + step]?.focus();
  });
  showAddress();
}
