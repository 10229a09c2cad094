/** Connects the buttons, the fields and the keyboard to actions. */
import type { Standalone } from '../api.ts';
import type { Explorer } from './explorer.ts';

type Commands = ReturnType<typeof commandsOf>;

export function bindControls(window: Window, explorer: Explorer): void {
  const { page, api } = explorer;
  const commands = commandsOf(explorer);
  for (const [id, command] of Object.entries(commands))
    page.byId(id).addEventListener('click', command);
  bindPosition(explorer);
  bindFields(explorer);
  if (api.standalone !== undefined) bindStandalone(window, explorer, api.standalone);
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
    first: () => page.dispatch('jump', { step: 0 }),
    undo: action('undo'),
    redo: action('redo'),
    last: () => page.dispatch('jump', { step: explorer.state?.last }),
    'run-on': action('run-on'),
    random: action('random'),
    return: action('return'),
    stages: action('stages'),
    stop: action('stop'),
    alone: action('alone'),
    whole() {
      page.document.body.classList.remove('cluster-only');
      page.byId('next-heading').focus();
      diagram.resize();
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
  { page }: Explorer,
  commands: Commands,
): (() => void) | undefined {
  const { id, tagName, type } = event.target as HTMLInputElement;
  const key = event.key.toLowerCase();
  const { larger, smaller, fit } = commands;
  const zoom = { '+': larger, '=': larger, '-': smaller, '0': fit }[key];
  if (id === 'drawing' && zoom !== undefined) return zoom;
  if (['INPUT', 'SELECT', 'TEXTAREA'].includes(tagName) && type !== 'checkbox') return undefined;
  // In scrollable regions, the arrow keys scroll instead of stepping.
  if (['drawing', 'chart'].includes(id) && key.startsWith('arrow')) return undefined;
  if (/^[1-9]$/.test(key))
    return () => page.document.querySelector<HTMLElement>(`.offer[data-number="${key}"]`)?.click();
  return {
    arrowleft: commands.undo,
    arrowright: commands.redo,
    home: commands.first,
    end: commands.last,
    o: commands['run-on'],
    r: commands.random,
    f: commands.find,
    n: () => page.byId('next-heading').focus(),
  }[key];
}

/** The slider and a click on the diagram both jump to a step. */
function bindPosition(explorer: Explorer): void {
  const { page, api } = explorer;
  // The slider may keep moving while a step is drawn, so only its latest position is used.
  let requested = 0;
  const seekToSlider = (): void => {
    if (explorer.isBusy) setTimeout(seekToSlider, 30);
    else if (requested !== explorer.state?.position) page.dispatch('jump', { step: requested });
  };
  page.input('slider').addEventListener('input', () => {
    requested = Number(page.input('slider').value);
    seekToSlider();
  });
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

function bindFields({ page }: Explorer): void {
  const onChange = (id: string, handle: (field: HTMLInputElement) => void): void =>
    page.input(id).addEventListener('change', () => handle(page.input(id)));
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

/** Binds the save and link buttons of a standalone page, which creates downloads and links without a server. */
function bindStandalone(window: Window, explorer: Explorer, standalone: Standalone): void {
  const { page } = explorer;
  const save = page.byId<HTMLAnchorElement>('save');
  save.addEventListener('click', () => {
    const { url, name } = standalone.runFile();
    save.href = url;
    save.download = name;
  });
  page.byId('link').addEventListener('click', async () => {
    const url = explorer.setLink(await standalone.link());
    try {
      await window.navigator.clipboard.writeText(url);
      page.setText('message', 'The link to this run is copied.');
    } catch {
      page.setText('message', 'The URL of this page now opens this run.');
    }
  });
  window.addEventListener('hashchange', () => {
    explorer.load().catch((error) => explorer.showError(error));
  });
}
