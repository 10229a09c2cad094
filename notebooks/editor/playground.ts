/**
 * The playground: an editor with a choice of examples. The URL fragment is `#example=FILE`, with `&run=...` for a
 * linked run.
 */
import { create } from './dom.ts';
import { createEditor, type Editor } from './editor.ts';
import type { Example } from './protocol.ts';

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
    const example = file === null ? examples[0] : examples.find((example) => example.file === file);
    editor?.dispose();
    select.value = example?.file ?? '';
    editor =
      example &&
      createEditor(example, { link: hashParameters.get('run') ?? undefined, showsChart: true });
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
