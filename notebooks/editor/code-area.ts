/** The CodeMirror text area of an editor. It marks the line of an error. */
import type { CompletionSource } from '@codemirror/autocomplete';
import { javascript, javascriptLanguage } from '@codemirror/lang-javascript';
import { syntaxHighlighting } from '@codemirror/language';
import { lintGutter, setDiagnostics } from '@codemirror/lint';
import { keymap } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { basicSetup, EditorView } from 'codemirror';
import { hangingIndent } from './hanging-indent.ts';
import type { Problem } from './protocol.ts';

export interface CodeArea {
  readonly element: HTMLElement;
  text(): string;
  /** Replaces the text as an edit that the reader can undo. */
  replace(text: string): void;
  mark(problem: Problem | undefined): void;
}

interface Options {
  readonly file: string;
  readonly text: string;
  readonly onChange: (text: string) => void;
  readonly onSubmit: () => void;
  readonly complete: CompletionSource;
}

/** The colours come from the page, so that they follow its colour scheme. */
const theme = EditorView.theme({
  '&': { fontSize: '13px' },
  '.cm-scroller': { fontFamily: 'var(--cp-mono)', lineHeight: '1.5' },
  '.cm-cursor': { borderLeftColor: 'var(--cp-ink)' },
  '.cm-gutters, .cm-panels, .cm-tooltip': {
    background: 'var(--cp-soft)',
    color: 'var(--cp-faint)',
    borderColor: 'var(--cp-rule)',
  },
  '.cm-tooltip, .cm-panels': { color: 'var(--cp-ink)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    background: 'var(--cp-blue)',
    color: 'var(--cp-paper)',
  },
  '.cm-button, .cm-textfield': { background: 'var(--cp-paper)' },
  '.cm-activeLine, .cm-activeLineGutter': { background: '#8881' },
  '.cm-selectionBackground': { background: '#4a90e244 !important' },
});

export function codeArea({ file, text, onChange, onSubmit, complete }: Options): CodeArea {
  const submit = (): boolean => {
    onSubmit();
    return true;
  };
  const view = new EditorView({
    doc: text,
    extensions: [
      keymap.of([{ key: 'Mod-Enter', run: submit }]),
      basicSetup,
      javascript({ typescript: true }),
      javascriptLanguage.data.of({ autocomplete: complete }),
      syntaxHighlighting(classHighlighter),
      lintGutter(),
      // On a phone, wrapped code is harder to read than code that scrolls.
      innerWidth > 640 ? [EditorView.lineWrapping, hangingIndent] : [],
      theme,
      EditorView.contentAttributes.of({ 'aria-label': `Code of ${file}`, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) onChange(state.doc.toString());
      }),
    ],
  });
  return {
    element: view.dom,
    text: () => view.state.doc.toString(),
    replace: (insert) => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } }),
    mark(problem) {
      const { doc } = view.state;
      if (problem?.line === undefined) return view.dispatch(setDiagnostics(view.state, []));
      const { from, to, text: line } = doc.line(Math.min(problem.line, doc.lines));
      const start = from + line.length - line.trimStart().length;
      const diagnostic = { from: start, to, severity: 'error', message: problem.message } as const;
      view.dispatch(setDiagnostics(view.state, [diagnostic]), {
        effects: EditorView.scrollIntoView(start, { y: 'nearest', yMargin: 60 }),
      });
    },
  };
}
