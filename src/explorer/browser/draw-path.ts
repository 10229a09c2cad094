/** Draws runs: the step list and trace of the current path, the recorded run, and the comparison with another run. */
import type { ExplorerApi, PageState } from '../api.ts';
import { button, type Child, el, type Page } from './dom.ts';

type Step = Omit<PageState['history'][number], 'beginsCycle'>;

const firstStep: Step = { step: 0, label: 'the first state', at: '', nature: 'step', marks: [] };

export function drawPath(page: Page, state: PageState): void {
  drawHistory(page, state);
  drawStory(page, state);
}

function drawHistory(page: Page, { history, position }: PageState): void {
  const steps = history.flatMap((step) => [
    step.beginsCycle && el('li', { class: 'cycle' }, ['↻ the cycle begins here']),
    historyItem(page, step, position),
  ]);
  page.fill('history', [historyItem(page, firstStep, position), ...steps]);
  const list = page.byId('history');
  const current = list.querySelector<HTMLElement>('.here');
  // `scrollIntoView` would move the whole page.
  if (current) list.scrollTop = current.offsetTop - list.offsetTop - list.clientHeight / 2;
}

function historyItem(
  page: Page,
  { step, label, at, nature, marks }: Step,
  position: number,
): Child {
  const positionClass = step === position ? 'here' : step > position ? 'later' : 'past';
  const attributes = {
    'data-key': `step ${step}`,
    'aria-current': step === position ? 'step' : undefined,
  };
  const children = [
    el('span', { class: 'number' }, [String(step)]),
    label,
    at && el('span', { class: 'faint time' }, [` ${at}`]),
    marks.length > 0 && el('span', { class: 'marks' }, [`⚑ ${marks.join(', ')}`]),
  ];
  return el('li', { class: `${positionClass} ${nature}` }, [
    button(attributes, children, () => page.dispatch('jump', { step })),
  ]);
}

function drawStory(page: Page, { story }: PageState): void {
  const paragraph = (sentence: string): Child => el('p', {}, [sentence]);
  const moments = story.paragraphs.map(({ when, sentences }) =>
    el('div', { class: 'moment' }, [
      el('div', { class: 'when' }, [when]),
      el('div', {}, sentences.map(paragraph)),
    ]),
  );
  page.fill('story-text', [...story.opening.map(paragraph), ...moments]);
  page.byId('story-text').scrollTop = page.byId('story-text').scrollHeight;
}

/** Draws the recorded run. It is redrawn only when the run changes, so that the list keeps its scroll position. */
export function drawRecorded(page: Page, { recorded }: PageState, previous?: PageState): void {
  page.setVisible('recorded', recorded !== undefined);
  if (recorded === undefined || JSON.stringify(recorded) === JSON.stringify(previous?.recorded))
    return;
  const { reason, verdict, lastStates, decisions, divergesAt } = recorded;
  page.setText('correction', `Note: ${reason}.`);
  page.setText('recorded-verdict', `Recorded verdict: ${verdict}`);
  page.setText('recorded-states', lastStates && `Recorded last states: ${lastStates}`);
  const marker = el('li', { class: 'divergence' }, [
    'The current code diverges here. The rest is shown as recorded.',
  ]);
  const items = decisions.flatMap(({ label, time }, index) => [
    index + 1 === divergesAt && marker,
    el('li', {}, [
      el('span', { class: 'number' }, [String(index + 1)]),
      label,
      el('span', { class: 'faint time' }, [` ${time}`]),
    ]),
  ]);
  page.fill('recorded-decisions', items);
  const list = page.byId('recorded-decisions');
  list.scrollTop = marker.offsetTop - list.clientHeight / 2;
}

export function drawComparison(
  page: Page,
  { comparison, position, version }: PageState,
  previous: PageState | undefined,
  api: ExplorerApi,
): void {
  for (const id of ['comparison', 'alone']) page.setVisible(id, comparison !== undefined);
  if (comparison === undefined) return;
  const { name, sentence, same, here, there, nodes, number } = comparison;
  const step = (run: string, label: string | undefined): readonly Child[] => [
    el('dt', {}, [`Step ${same + 1} of ${run}`]),
    el('dd', {}, [label ?? 'nothing more: the run has ended']),
  ];
  const differs = here !== undefined || there !== undefined;
  const steps = position === 1 ? '1 step' : `${position} steps`;
  page.setText('difference', sentence);
  page.fill('decisions', differs ? [...step('this run', here), ...step(name, there)] : []);
  page.setText('other-name', name);
  page.setText(
    'after',
    position === 0 ? 'The nodes in the initial state' : `The nodes after ${steps} of each run`,
  );
  const rows = nodes.map((comparedNode) =>
    el('tr', { class: comparedNode.differs ? 'differs' : undefined }, [
      el('th', { scope: 'row' }, [`${comparedNode.node}${comparedNode.differs ? ' ≠' : ''}`]),
      el('td', {}, [comparedNode.here]),
      el('td', {}, [comparedNode.there]),
    ]),
  );
  page.fill('compared-nodes', rows);
  if (previous?.comparison?.number === number && previous.comparison.name === name) return;
  for (const side of ['here', 'there'] as const) {
    const picture = page.byId<HTMLImageElement>(`${side}-picture`);
    picture.alt = `Space-time diagram of ${side === 'here' ? 'this run' : name}. ${sentence}`;
    picture.src = api.diagramUrl(side, version);
  }
}
