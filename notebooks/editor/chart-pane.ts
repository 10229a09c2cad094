/** The statecharts beside the code. While the code has an error, the last ones stay. */
import { create } from './dom.ts';
import type { Outliner } from './outliner.ts';
import type { Problem } from './protocol.ts';
import { JobError } from './worker-client.ts';

/** A chart shrinks to the width of the pane and the height of the window, but not below this scale; then it scrolls. */
const minScale = 0.7;

export const describeProblem = ({ line, message }: Problem): string =>
  line === undefined ? message : `Line ${line}: ${message}`;

export function chartPane(outliner: Outliner): {
  readonly element: HTMLElement;
  draw(): Promise<void>;
} {
  const message = create('p', { className: 'editor-note' }, 'Drawing …');
  const charts = create('div', { className: 'editor-charts' });
  const element = create('div', {}, message, charts);
  let drawn = '';

  async function draw(): Promise<void> {
    try {
      // The layout engine is large, so it is loaded only here.
      const [outline, { statechart }] = await Promise.all([
        outliner.outline(),
        import('../../src/reports/diagrams/statechart.ts'),
      ]);
      message.className = 'editor-note';
      message.textContent = outline.note;
      const key = JSON.stringify(outline.charts);
      if (key === drawn) return;
      drawn = key;
      const pictures = await Promise.all(outline.charts.map(statechart));
      if (key !== drawn) return;
      // The names in the pictures are escaped.
      charts.innerHTML = pictures.join('');
      for (const svg of charts.querySelectorAll('svg')) {
        const { width, height } = svg.viewBox.baseVal;
        svg.style.minWidth = `${minScale * width}px`;
        svg.style.width = `min(${width}px, ${(75 * width) / height}vh)`;
      }
    } catch (error) {
      if (!(error instanceof JobError)) throw error;
      message.className = 'editor-error';
      message.textContent = describeProblem(error.problem);
    }
  }

  return { element, draw };
}
