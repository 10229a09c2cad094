/** Draws the decisions that are possible next. */
import type { PageState } from '../api.ts';
import { button, type Child, el, type Page } from './dom.ts';

type Group = PageState['offers'][number];
type Offer = Group['offers'][number];

export function drawOffers(page: Page, { offers: groups, fewCuts }: PageState): void {
  const steps = groups.filter(({ nature }) => nature !== 'fault').flatMap(({ offers }) => offers);
  const numbered = steps.slice(0, 9);
  const firstFault = groups.find(({ nature }) => nature === 'fault');
  const elements = groups.flatMap((group) => {
    const items = group.offers.map((offer) =>
      el('li', {}, [offerButton(page, offer, numbered.indexOf(offer) + 1 || undefined)]),
    );
    return [
      group === firstFault && el('p', { class: 'parting' }, ['Faults: what could go wrong here']),
      offerGroup(page, group, el('ul', {}, items), fewCuts),
    ];
  });
  const emptyNote = groups.length === 0 ? 'Nothing can happen' : 'Only faults are enabled';
  page.fill('offers', [steps.length === 0 && el('p', {}, [`${emptyNote} here.`]), ...elements]);
}

function offerGroup(
  page: Page,
  group: Group,
  list: HTMLElement,
  listsOnlyIsolations: boolean,
): Child {
  const { kind, nature, heading, offers } = group;
  const attributes = { class: `group ${nature}`, 'data-kind': kind };
  if (nature !== 'fault') return el('div', attributes, [el('h3', {}, [heading]), list]);
  const note =
    kind === 'cut' &&
    listsOnlyIsolations &&
    el('p', { class: 'faint' }, ['Only the partitions that isolate one node are listed.']);
  const summary = `${heading} (${offers.length})`;
  const isOpen = offers.length <= 4;
  return page.details({ key: `group ${kind}`, summary, isOpen }, attributes, [note, list]);
}

/** The button for an enabled decision. `shortcut` is the digit key that triggers it. */
function offerButton(page: Page, offer: Offer, shortcut: number | undefined): Child {
  const { index, label, does, isAhead, isRecorded } = offer;
  const attributes = {
    class: isAhead ? 'offer ahead' : 'offer',
    'data-offer': index,
    'data-key': `offer ${index}`,
    'data-number': shortcut,
  };
  const next = isRecorded ? 'next step of the recorded run' : 'next on this path';
  const children = [
    shortcut !== undefined &&
      el('kbd', { class: 'number', 'aria-hidden': 'true' }, [String(shortcut)]),
    label,
    does && el('span', { class: 'does' }, [does]),
    isAhead && el('span', { class: 'ahead-word' }, [next]),
  ];
  return button(attributes, children, () => page.dispatch('apply', { offer: index }));
}
