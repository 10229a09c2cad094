/** Connects the buttons, the fields and the keyboard to actions. */
import type { Explorer } from './explorer.ts';

type Commands = ReturnType<typeof commandsOf>;

export function bindControls(window: Window, explorer: Explorer): void {
  const { page } = explorer;
  const commands = commandsOf(explorer);
  for (const [id, command] of Object.entries(commands))
    page.byId(id).addEventListener('click', command);
  bindDiagram(explorer);
  bindFields(explorer);
  window.addEventListener('hashchange', () => explorer.load());
  page.document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || explorer.state === undefined) return;
    const command = commandOfKey(event, explorer, commands);
    if (command === undefined) return;
    command();
    event.preventDefault();
  });
}

/** What each button does, by its id. */
function commandsOf(explorer: Explorer) {
  const { page, diagram } = explorer;
  const action = (name: string) => () => page.dispatch(name);
  return {
    'run-on': action('run-on'),
    random: action('random'),
    return: action('return'),
    stages: action('stages'),
    stop: action('stop'),
    alone: action('alone'),
    whole() {
      page.document.body.classList.remove('cluster-only');
      explorer.showParts();
      page.byId(explorer.state?.callsVersion === undefined ? 'next-heading' : 'engine').focus();
    },
    smaller: () => diagram.zoomBy(1 / 1.25),
    larger: () => diagram.zoomBy(1.25),
    fit: () => diagram.fit(),
    find() {
      const property = page.byId<HTMLSelectElement>('property').value;
      if (explorer.state?.canSearch) page.dispatch('find', property === '' ? {} : { property });
    },
    'to-difference'() {
      const { last = 0, comparison } = explorer.state ?? {};
      page.dispatch('jump', { step: Math.min(last, (comparison?.same ?? 0) + 1) });
    },
  };
}

function commandOfKey(
  event: KeyboardEvent,
  explorer: Explorer,
  commands: Commands,
): (() => void) | undefined {
  const { page, calls, state } = explorer;
  const move = (direction: -1 | 1, action: string) => () => {
    const step = calls.stopFrom(state?.position ?? 0, direction);
    page.dispatch(step === undefined ? action : 'jump', { step });
  };
  const { id, tagName, type } = event.target as HTMLInputElement;
  const key = event.key.toLowerCase();
  const { larger, smaller, fit } = commands;
  const zoom = { '+': larger, '=': larger, '-': smaller, '0': fit }[key];
  if (id === 'drawing' && zoom !== undefined) return zoom;
  if (['INPUT', 'SELECT', 'TEXTAREA'].includes(tagName) && type !== 'checkbox') return undefined;
  // In scrollable regions, the arrow keys scroll instead of stepping.
  if (['drawing', 'chart'].includes(id) && key.startsWith('arrow')) return undefined;
  // A key that changes the run stands for a control, and does nothing while that is hidden.
  const ifShown = (control: string, command: () => void) =>
    page.byId(control).checkVisibility() ? command : undefined;
  if (/^[1-9]$/.test(key))
    return ifShown('offers', () =>
      page.document.querySelector<HTMLElement>(`.offer[data-number="${key}"]`)?.click(),
    );
  return {
    arrowleft: move(-1, 'undo'),
    arrowright: move(1, 'redo'),
    home: () => page.dispatch('jump', { step: 0 }),
    end: () => page.dispatch('jump', { step: explorer.state?.last }),
    o: ifShown('run-on', commands['run-on']),
    r: ifShown('random', commands.random),
    f: ifShown('find', commands.find),
    n: () => page.byId('next-heading').focus(),
  }[key];
}

/** A click on the diagram jumps to that step. */
function bindDiagram(explorer: Explorer): void {
  const { page, api } = explorer;
  const picture = page.byId<HTMLImageElement>('picture');
  picture.addEventListener('click', ({ offsetY }) => {
    const y = (offsetY * picture.naturalHeight) / picture.clientHeight;
    api.moments().then(
      (moments) =>
        page.dispatch('jump', { step: moments.findLast((moment) => moment.y <= y)?.step ?? 0 }),
      (error) => explorer.showError(error),
    );
  });
}

function bindFields(explorer: Explorer): void {
  const { page } = explorer;
  const onChange = (id: string, handle: (field: HTMLInputElement) => void): void =>
    page.input(id).addEventListener('change', () => handle(page.input(id)));
  onChange('engine', () => explorer.showParts());
  onChange('timing', ({ value }) => page.dispatch('settings', { timing: value }));
  onChange('faults', ({ checked }) => page.dispatch('settings', { faults: checked }));
  onChange('limited', ({ checked }) => page.dispatch('settings', { limited: checked }));
  onChange('max-states', ({ value }) => page.dispatch('settings', { maxStates: Number(value) }));
  onChange('seed', ({ value }) => {
    const seed = value.trim();
    page.dispatch('settings', { seed: /^-?\d{1,15}$/.test(seed) ? Number(seed) : seed });
  });
  onChange('other', async (field) => {
    const file = field.files?.[0];
    field.value = '';
    if (file !== undefined) page.dispatch('compare', { run: await file.text(), name: file.name });
  });
}
