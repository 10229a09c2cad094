/** Indents the continuation of a wrapped line beyond its start, so that the code keeps its shape beside the result. */
import { Decoration, EditorView } from '@codemirror/view';

export const hangingIndent = EditorView.decorations.compute(['doc'], ({ doc }) =>
  Decoration.set(
    Array.from({ length: doc.lines }, (_, index) => {
      const { from, text } = doc.line(index + 1);
      const columns = text.length - text.trimStart().length + 4;
      // `hanging` leaves the padding alone, from which CodeMirror draws selections.
      const style = `text-indent: ${columns}ch hanging`;
      return Decoration.line({ attributes: { style } }).range(from);
    }),
  ),
);
