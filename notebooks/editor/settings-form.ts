/** The fields below the code, which mean the same as the command's options. A design of the cookbook also lists its bugs. */
import { create } from './dom.ts';
import type { Draft } from './draft.ts';
import { defaultSettings, isEditOf, trackPresets } from './presets.ts';
import type { Example, Settings } from './protocol.ts';

const fields = [
  ['set', 'Parameters', 'name=value …'],
  ['scope', 'Scope of Check', 'crashes=1 …'],
  ['scenario', 'Scenario for Run and Fuzz', 'the first'],
  ['seed', 'Seed', ''],
] as const;

export interface SettingsForm {
  readonly element: HTMLElement;
  values(): Settings;
  /** Adapts the form to changed code, which may no longer be the example. */
  follow(source: string): void;
  /** Returns to the example's values, except for those given. */
  reset(saved?: Partial<Settings>): void;
}

export function settingsForm(
  example: Example,
  { source: initialSource = example.source, settings: saved }: Draft,
  onChange: () => void,
): SettingsForm {
  const { settings, bugs = [], actions } = example;
  const settingsFor = trackPresets(example, initialSource);
  const initial = { ...defaultSettings, ...settings };
  let values = { ...initial, ...saved };
  const bugMenu = create(
    'select',
    { onchange: () => update({ set: bugMenu.value }) },
    ...bugs.map(({ set, bug }) => create('option', { value: set }, bug)),
    create('option', { value: '' }, 'None: the fixed design.'),
    create('option', { value: 'other', hidden: true }, 'As the parameters say.'),
  );
  const bugLabel = create('label', { className: 'editor-bug' }, 'Bug', bugMenu);
  const fix = create('p', { className: 'editor-note' });
  const inputs = fields.map(([name, label, placeholder]) => {
    const input = create('input', {
      type: 'text',
      placeholder,
      spellcheck: false,
      autocapitalize: 'off',
    });
    input.oninput = () => update({ [name]: input.value.trim() });
    const isUsed = name !== 'scope' || (actions?.includes('check') ?? true);
    return { name, input, label: create('label', { hidden: !isUsed }, label, input) };
  });

  function draw(): void {
    for (const { name, input } of inputs)
      if (input.value.trim() !== values[name]) input.value = values[name];
    const bug = bugs.find(({ set }) => set === values.set);
    bugMenu.value = bug !== undefined || values.set === '' ? values.set : 'other';
    fix.textContent = bug === undefined ? '' : `The fix: ${bug.fix}`;
  }

  function update(changes: Partial<Settings>): void {
    values = { ...values, ...changes };
    draw();
    onChange();
  }

  function follow(source: string): void {
    values = settingsFor(source, values);
    bugLabel.hidden = !isEditOf(example, source);
    fix.hidden = bugLabel.hidden;
    draw();
  }

  follow(initialSource);
  const element = create(
    'div',
    { className: 'editor-settings' },
    ...(bugs.length === 0 ? [] : [bugLabel, fix]),
    create('div', { className: 'editor-fields' }, ...inputs.map(({ label }) => label)),
  );
  return {
    element,
    values: () => values,
    follow,
    reset: (kept) => update({ ...initial, ...kept }),
  };
}
