/** Draws the top of the page: the settings, the status line and the search. */
import { pluralize } from '../../reports/verdict/phrases.ts';
import type { PageState } from '../api.ts';
import { button, el, type Page } from './dom.ts';

export function drawHeader(page: Page, state: PageState): void {
  page.setText('about', state.description);
  page.setText('message', state.message);
  page.setText('stages', state.hasStages ? 'Check in stages' : 'Check the system');
  drawSettings(page, state);
  drawStatus(page, state);
  drawPropertyMenu(page, state);
  drawFinding(page, state);
  drawOrigin(page, state);
}

function drawSettings(page: Page, { position, last, settings, scope }: PageState): void {
  page.setText('position', `step ${position} of ${last}`);
  page.input('timing').value = settings.timing;
  page.input('faults').checked = settings.faults;
  page.input('limited').checked = settings.limited;
  page.input('max-states').value = String(settings.maxStates);
  page.input('seed').value = String(settings.seed);
  page.setText('scope', `(${scope})`);
}

function drawStatus(page: Page, { properties, ending }: PageState): void {
  const violated = properties
    .filter(({ status, isViolatedNow }) => isViolatedNow && status === 'violated')
    .map(({ name }) => name);
  const reason = ending.kind === 'blocked' ? ` ${ending.words}` : '';
  page.byId('ending').dataset.kind = violated.length > 0 ? 'violated' : ending.kind;
  page.setText(
    'ending',
    violated.length > 0 ? `Violated: ${violated.join(', ')}.${reason}` : ending.words,
  );
}

/** Fills the property menu. It is filled only once, so that the user's selection is kept. */
function drawPropertyMenu(page: Page, { properties, canSearch }: PageState): void {
  if (page.byId('property').childElementCount > 0) return;
  const options = properties.map(({ name }) => el('option', { value: name }, [name]));
  page.fill('property', [el('option', { value: '' }, ['any property']), ...options]);
  page.setVisible('searching', canSearch && options.length > 0);
}

export function drawFinding(page: Page, { finding }: PageState): void {
  page.setVisible('finding', finding !== undefined);
  page.setVisible('stop', finding?.status === 'running');
  if (finding === undefined) return;
  page.byId('finding').dataset.status = finding.status;
  const start = finding.step === undefined ? '' : `From step ${finding.step}: `;
  page.setText('found', start + finding.words);
  page.setText('within', finding.within === '' ? '' : `Within: ${finding.within}.`);
  const verdicts = finding.results.map(({ name, status, word, note, hasRun }) =>
    el('li', {}, [
      `${name}: `,
      el('span', { class: `status ${status}` }, [word]),
      note && el('span', { class: 'faint' }, [` – ${note}`]),
      hasRun &&
        button({ class: 'small', 'data-key': `show ${name}` }, ['Show on the path'], () =>
          page.dispatch('show', { property: name }),
        ),
    ]),
  );
  const notes = finding.notes.map((note) => el('li', { class: 'faint' }, [note]));
  const { nextBudget: maxStates } = finding;
  const offer =
    maxStates !== undefined &&
    button({}, [`Check with ${pluralize(maxStates, 'state')}`], () =>
      page.dispatch('stages', { maxStates }),
    );
  page.fill('results', [offer && el('li', {}, [offer]), ...verdicts, ...notes]);
}

const originLabels = {
  run: 'a recorded run',
  fuzz: 'a run found by fuzzing',
  explorer: 'a saved run',
  counterexample: 'a counterexample',
};

function drawOrigin(page: Page, { origin }: PageState): void {
  page.setVisible('origin', origin !== undefined);
  page.setVisible('return', origin?.isOnPath === false);
  if (origin === undefined) return;
  const { kind, property, decisions, isOnPath, leftAt, loopsFrom } = origin;
  const path = isOnPath
    ? `On the path of ${originLabels[kind]} of ${pluralize(decisions, 'decision')}${property ? `, for the property “${property}”` : ''}. Forward follows it; any other choice leaves it.`
    : `This path left the file’s path after step ${leftAt}.`;
  const cycle =
    loopsFrom === undefined
      ? ''
      : ` Its cycle begins with step ${loopsFrom + 1}: after the last step everything repeats from there, forever.`;
  page.setText('origin', path + cycle);
}
