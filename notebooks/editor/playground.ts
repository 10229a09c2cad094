/**
 * The playground: an editor with a choice of examples. The URL fragment is `#example=FILE`, with `&run=...` for a
 * linked run, `&step=N` for a step of it, and `&draft=lesson` if that is a run of the code in a lesson's editor.
 */
import { create } from './dom.ts';
import { createEditor, type Editor } from './editor.ts';
import type { Example } from './protocol.ts';

const ownModule: Example = {
  file: 'my-system.ts',
  title: 'Your own module',
  source: `// Write or paste a module that exports \`system\`, or one XState machine.
import { createMachine } from 'xstate';

export const machine = createMachine({
  id: 'order',
  initial: 'open',
  states: {
    open: { on: { PAY: 'paid' } },
    paid: { type: 'final' },
  },
});
`,
};

export function createPlayground(examples: readonly Example[]): HTMLElement {
  const group = (label: string, members: readonly Example[]) =>
    create(
      'optgroup',
      { label },
      ...members.map(({ file, title }) => create('option', { value: file }, title)),
    );
  const select = create(
    'select',
    {},
    create('option', { value: ownModule.file }, ownModule.title),
    group(
      'Cookbook',
      examples.filter(({ bugs }) => bugs !== undefined),
    ),
    group(
      'Tutorial and course',
      examples.filter(({ bugs }) => bugs === undefined),
    ),
  );
  const host = create('div');
  let editor: Editor | undefined;

  function open(): void {
    const hashParameters = new URLSearchParams(location.hash.slice(1));
    const file = hashParameters.get('example');
    const example =
      file === null
        ? examples[0]
        : [ownModule, ...examples].find((example) => example.file === file);
    editor?.dispose();
    select.value = example?.file ?? '';
    editor =
      example &&
      createEditor(example, {
        link: hashParameters.get('run') ?? undefined,
        step: hashParameters.has('step') ? Number(hashParameters.get('step')) : undefined,
        showsChart: true,
        place: hashParameters.get('draft') === 'lesson' ? 'lesson' : 'playground',
      });
    host.replaceChildren(
      editor?.element ??
        create(
          'p',
          { className: 'editor-error' },
          `There is no example "${file}"; choose one above.`,
        ),
    );
  }

  select.onchange = () => {
    location.hash = String(new URLSearchParams({ example: select.value }));
  };
  addEventListener('hashchange', open);
  open();
  return create(
    'div',
    { className: 'playground' },
    create('label', { className: 'playground-examples' }, 'Example ', select),
    host,
  );
}
