/** The form for the scenario, the seed, the parameters and the rules. A change starts a new run. */
import type { ClusterRequest, Setup } from '../../cluster/protocol.ts';
import { el } from '../dom.ts';

type Configure = Extract<ClusterRequest, { readonly type: 'configure' }>;

export class SetupForm {
  readonly element = el('details', { class: 'setup' }, []);
  readonly #summary = el('summary', {}, []);
  readonly #body = el('div', {}, []);
  readonly #configure: (request: Configure) => void;
  #setup: Setup | undefined;
  #key = '';

  constructor(configure: (request: Configure) => void) {
    this.#configure = configure;
    this.element.append(this.#summary, this.#body);
    this.element.addEventListener('toggle', () => this.#setup && this.draw(this.#setup));
  }

  /** Makes the next `draw` restore the session's values. Used after a change was rejected. */
  invalidate(): void {
    this.#key = '';
  }

  draw(setup: Setup): void {
    this.#setup = setup;
    const key = JSON.stringify([setup, this.element.open]);
    if (key === this.#key) return;
    this.#key = key;
    const focused = this.#body.querySelector(':focus')?.getAttribute('name');
    const disabled = setup.rules.filter(({ isEnabled }) => !isEnabled).map(({ name }) => name);
    const heading =
      setup.rules.length > 0 ? 'Scenario, parameters and rules' : 'Scenario and parameters';
    this.#summary.textContent =
      disabled.length === 0 ? heading : `${heading} (disabled: ${disabled.join(', ')})`;
    // A collapsed form renders no fields, so that their names cannot clash with those of the surrounding page.
    if (!this.element.open) {
      this.#body.replaceChildren();
      return;
    }
    this.#body.replaceChildren(
      el('p', { class: 'faint' }, ['A change starts a new run.']),
      el('div', { class: 'grid' }, [this.#scenario(setup), this.#seed(setup)]),
      el('p', {}, [setup.scenarios.find(({ name }) => name === setup.scenario)?.description]),
      ...setup.rules.map((rule) => this.#rule(setup, rule, disabled)),
      el(
        'div',
        { class: 'grid' },
        setup.parameters.map((parameter) => this.#parameter(setup, parameter)),
      ),
    );
    for (const field of this.#body.querySelectorAll<HTMLElement>('[name]'))
      if (field.getAttribute('name') === focused) field.focus();
  }

  #scenario(setup: Setup): HTMLElement {
    const select = selectElement(
      'scenario',
      ['', ...setup.scenarios.map(({ name }) => name)],
      setup.scenario ?? '',
    );
    // Selecting a scenario resets the parameters to that scenario's, but keeps the disabled rules.
    select.addEventListener('change', () => {
      const request = requestOf(setup);
      const { disable } = request.parameters;
      const parameters = disable === undefined ? {} : { disable };
      this.#configure({ ...request, scenario: select.value || null, parameters });
    });
    return el('label', {}, ['scenario', select]);
  }

  #seed(setup: Setup): HTMLElement {
    const input = el('input', { name: 'seed', value: setup.seed, maxlength: 100 }, []);
    input.addEventListener('change', () => {
      const seed = input.value.trim();
      this.#configure({
        ...requestOf(setup),
        seed: /^-?\d{1,15}$/.test(seed) ? Number(seed) : seed,
      });
    });
    return el('label', {}, ['seed', input]);
  }

  #rule(setup: Setup, rule: Setup['rules'][number], disabled: readonly string[]): HTMLElement {
    const { name, description, isEnabled } = rule;
    const input = el(
      'input',
      { type: 'checkbox', name: `rule ${name}`, checked: isEnabled ? '' : undefined },
      [],
    );
    const disable = isEnabled
      ? [...disabled, name]
      : disabled.filter((ruleName) => ruleName !== name);
    input.addEventListener('change', () =>
      this.#configure(requestOf(setup, { disable: disable.join(',') })),
    );
    return el('label', { class: 'rule' }, [
      input,
      el('span', {}, [el('b', {}, [name]), ` ${description}`]),
    ]);
  }

  #parameter(setup: Setup, parameter: Setup['parameters'][number]): HTMLElement {
    const { name, value, description, min, max, oneOf } = parameter;
    const choices = typeof value === 'boolean' ? [true, false] : oneOf;
    const type = typeof value === 'number' ? 'number' : 'text';
    const field =
      choices === undefined
        ? el('input', { type, name: `parameter ${name}`, value: String(value), min, max }, [])
        : selectElement(`parameter ${name}`, choices.map(String), String(value));
    field.addEventListener('change', () =>
      this.#configure(requestOf(setup, { [name]: field.value })),
    );
    return el('label', { title: description }, [name, field]);
  }
}

function selectElement(
  name: string,
  choices: readonly string[],
  chosen: string,
): HTMLSelectElement {
  const options = choices.map((value) =>
    el('option', { value, selected: value === chosen ? '' : undefined }, [value || 'none']),
  );
  return el('select', { name }, options);
}

function requestOf(setup: Setup, changes: Configure['parameters'] = {}): Configure {
  const { scenario, seed, parameters, rules } = setup;
  const values = Object.fromEntries(parameters.map(({ name, value }) => [name, value]));
  const disabled = rules.filter(({ isEnabled }) => !isEnabled).map(({ name }) => name);
  if (disabled.length > 0) values.disable = disabled.join(',');
  return { type: 'configure', scenario, seed, parameters: { ...values, ...changes } };
}
