/** Completes the names of the library, and imports the one that is chosen. After a service's name, its operations. */
import type { Completion, CompletionSource } from '@codemirror/autocomplete';
import { syntaxTree } from '@codemirror/language';
import type { Names, Outline } from './protocol.ts';

export interface Vocabulary {
  names(): Promise<Names>;
  members(): Promise<Outline['members']>;
}

export function libraryCompletion(vocabulary: Vocabulary): CompletionSource {
  return async (context) => {
    const { state, pos, explicit } = context;
    if (/String|Comment|Definition/.test(syntaxTree(state).resolveInner(pos, -1).name)) return null;
    const [, owner, word = ''] =
      /(?:([\w$]*)\.)?([\w$]*)$/.exec(state.sliceDoc(state.doc.lineAt(pos).from, pos)) ?? [];
    const range = { from: pos - word.length, validFor: /^[\w$]*$/ };
    if (owner !== undefined && !state.sliceDoc(0, range.from).endsWith('...')) {
      const members = await vocabulary.members();
      const operations = Object.hasOwn(members, owner) ? (members[owner] ?? []) : [];
      return {
        ...range,
        options: operations.map((label) => ({ label, type: 'method', detail: owner })),
      };
    }
    if (word === '' && !explicit) return null;
    const options = new Map<string, Completion>();
    const source = state.doc.toString();
    for (const [module, names] of Object.entries(await vocabulary.names()))
      for (const label of names)
        if (!options.has(label) && !isBound(source, label))
          options.set(label, importing(label, module));
    return { ...range, options: [...options.values()] };
  };
}

/** CodeMirror already completes the names that the module imports or declares. */
const isBound = (source: string, name: string): boolean =>
  source.includes(name) &&
  new RegExp(
    `import\\s*\\{[^}]*\\b${name}\\b[^}]*\\}|\\b(?:const|let|function\\*?|class)\\s+${name}\\b`,
  ).test(source);

function importing(label: string, module: string): Completion {
  return {
    label,
    type: 'function',
    detail: module,
    apply(view, _, from, to) {
      const isInImport = /import\s*\{[^}]*$/.test(view.state.sliceDoc(0, from));
      const changes = view.state.changes([
        ...(isInImport ? [] : [importOf(view.state.doc.toString(), label, module)]),
        { from, to, insert: label },
      ]);
      view.dispatch({
        changes,
        selection: { anchor: changes.mapPos(to, 1) },
        userEvent: 'input.complete',
      });
    },
  };
}

/** The edit that imports a name: into the braces of its module, or else in a line before the first import. */
export function importOf(
  source: string,
  name: string,
  module: string,
): { readonly from: number; readonly insert: string } {
  const existing = new RegExp(
    `^import\\s*\\{([^}]*?)(\\s*)\\}\\s*from\\s*['"]${module}['"]`,
    'm',
  ).exec(source);
  if (existing === null) {
    const from = Math.max(0, source.search(/^import\b/m));
    return { from, insert: `import { ${name} } from '${module}';\n` };
  }
  const [, names = ''] = existing;
  const separator = names.trim() === '' || names.endsWith(',') ? '' : ',';
  return {
    from: source.indexOf('{', existing.index) + 1 + names.length,
    insert: `${separator} ${name}`,
  };
}
