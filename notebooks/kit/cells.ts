/** Lessons are Markdown in which every `ts` fence is a cell. Cells run in dependency order, not page order. */
import { authoredLines } from './generated.ts';

/** One cell of a notebook. */
export interface Cell {
  readonly id: number;
  readonly mode: 'md' | 'ts';
  readonly value: string;
  /** Whether the page shows the source together with its output. */
  readonly pinned: boolean;
  /** Whether the source is collapsed, below the output of the cells around it. */
  readonly isFolded?: boolean;
  /** Whether the cell runs in a worker, so that the page stays responsive. */
  readonly isInWorker?: boolean;
  /** The 1-based line of the Markdown file on which the cell's content begins. */
  readonly line: number;
}

/**
 * Parses a lesson into cells. The flag after `ts` on a code fence selects the behaviour: with no flag the cell is run
 * and shown, `folded` is run and shown collapsed, `worker` is like `folded` but runs in a worker, and `hide` is only
 * run. `static` fences and other languages are only shown. Throws if a fence is not closed.
 */
export function cellsOf(markdown: string): readonly Cell[] {
  const cells: Omit<Cell, 'id'>[] = [];
  let prose: string[] = [];
  let proseLine = 1;
  let fence: Fence | undefined;

  const endProse = (): void => {
    const value = prose.join('\n').trim();
    const leadingBlankLines = prose.findIndex((text) => text.trim() !== '');
    if (value !== '')
      cells.push({ mode: 'md', value, pinned: false, line: proseLine + leadingBlankLines });
    prose = [];
  };

  for (const [index, text] of authoredLines(markdown).entries()) {
    const line = index + 1;
    if (fence !== undefined) {
      const isClosingFence = text.trim() === fence.mark;
      if (!fence.isCell) prose.push(text);
      else if (!isClosingFence) fence.body.push(text);
      else {
        cells.push({
          mode: 'ts',
          value: fence.body.join('\n'),
          pinned: fence.flag === '',
          ...(['folded', 'worker'].includes(fence.flag) && { isFolded: true }),
          ...(fence.flag === 'worker' && { isInWorker: true }),
          line: fence.line + 1,
        });
        proseLine = line + 1;
      }
      if (isClosingFence) fence = undefined;
      continue;
    }
    fence = fenceIn(text, line);
    if (fence?.isCell === true) endProse();
    else prose.push(text);
  }
  if (fence !== undefined) throw new Error(`line ${fence.line}: the code fence is not closed`);
  endProse();
  return cells.map((cell, index) => ({ id: index + 1, ...cell }));
}

interface Fence {
  readonly mark: string;
  readonly line: number;
  readonly isCell: boolean;
  readonly flag: string;
  readonly body: string[];
}

function fenceIn(text: string, line: number): Fence | undefined {
  const match = /^(`{3,})(\w*)\s*(.*)$/.exec(text);
  if (match === null) return undefined;
  const [, mark = '', language, flags = ''] = match;
  const flag = flags.trim();
  if (language === 'ts' && !['', 'hide', 'folded', 'worker', 'static'].includes(flag))
    throw new Error(
      `line ${line}: a ts fence may say hide, folded, worker or static, not "${flag}"`,
    );
  return {
    mark,
    line,
    isCell: language === 'ts' && flag !== 'static',
    flag,
    body: [],
  };
}

/** The first heading. Throws if there is none. */
export function titleOf(markdown: string): string {
  const title = /^#\s+(.+)$/m.exec(markdown)?.[1];
  if (title === undefined) throw new Error('a lesson begins with a heading: "# What it teaches"');
  return title;
}

/**
 * An inline value in the prose: `**12**<!--${calm.metrics.messages.sent}-->`. The text is the expression's value with
 * all controls at their defaults, so the file is readable on its own; a test keeps the two in sync. On the page, the
 * live value replaces the text.
 */
const inlineValuePattern = /\*\*([^*]+)\*\*<!--\$\{([\s\S]+?)\}-->/g;
/**
 * A static picture of the initial output of the preceding cell, for readers of the Markdown file. The page shows the
 * live output instead.
 */
const figurePattern = /^!\[[^\]]*\]\(figures\/([\w-]+\.svg)\)$/gm;

/** An inline value: its text in the file, and the expression that the page computes. */
export interface InlineValue {
  readonly text: string;
  readonly expression: string;
  /** The offset of the expression from the start of the prose. */
  readonly offset: number;
}

/** The inline values in a piece of prose. */
export function valuesOf(prose: string): readonly InlineValue[] {
  return [...prose.matchAll(inlineValuePattern)].map(
    ({ 0: fullMatch, 1: text = '', 2: expression = '', index }) => ({
      text,
      expression,
      offset: index + fullMatch.indexOf('${') + 2,
    }),
  );
}

/** The file names of the figures in a piece of prose. */
export function figuresOf(prose: string): readonly string[] {
  return [...prose.matchAll(figurePattern)].map(([, file = '']) => file);
}

/**
 * A prediction, which the reader makes before the experiment shows the result. It is a block quote that begins with
 * **Predict first.** and has a list of options. The correct option is the first bold text in its `<details>`.
 */
const predictionPattern = /^> \*\*Predict first\.\*\*.*(?:\n>.*)*/gm;
const choicePattern = /^- \[ \] (.+)$/gm;

export interface Prediction {
  readonly choices: readonly string[];
  /** The correct option. */
  readonly right: string;
}

/** The predictions of a lesson. */
export function predictionsIn(markdown: string): readonly Prediction[] {
  return [...markdown.matchAll(predictionPattern)].map(([quoted]) => {
    const [question = '', answer = ''] = stripBlockQuote(quoted).split('<details>');
    return {
      choices: [...question.matchAll(choicePattern)].map(([, text = '']) => text),
      right: /\*\*([^*]+)\*\*/.exec(answer)?.[1] ?? '',
    };
  });
}

const stripBlockQuote = (quoted: string): string => quoted.replace(/^> ?/gm, '');

/** A prediction as a form. page/predictions.ts reveals the solution when the reader has chosen. */
const asForm = (quoted: string): string =>
  [
    '<form class="prediction">',
    stripBlockQuote(quoted).replace(
      choicePattern,
      '<label><input type="radio" name="prediction"> <span>$1</span></label>',
    ),
    '<button type="button">Continue without a guess</button>',
    '</form>',
  ].join('\n\n');

/**
 * Converts prose for the page: predictions become forms, and static pictures are removed. An inline value becomes an
 * element with its stored text, and with the id that `register` gives its expression.
 */
export function proseForPage(prose: string, register: (expression: string) => string): string {
  return prose
    .replace(predictionPattern, asForm)
    .replace(
      inlineValuePattern,
      (_, text: string, expression: string) =>
        `<strong id="${register(expression)}">${text}</strong>`,
    )
    .replace(figurePattern, '')
    .trim();
}

/**
 * The cells as one module with the line numbers of the Markdown file, so that the compiler checks them as a
 * whole and its messages point into the lesson.
 */
export function moduleOf(markdown: string): string {
  const lines: string[] = [];
  const insertAtLine = (text: string, line: number): void => {
    for (const [index, part] of text.split('\n').entries())
      lines[line - 1 + index] = `${lines[line - 1 + index] ?? ''}${part}`;
  };
  for (const { mode, value, line } of cellsOf(markdown)) {
    if (mode === 'ts') insertAtLine(value, line);
    else
      for (const { expression, offset } of valuesOf(value))
        insertAtLine(
          `void (() => (${expression}));`,
          line + value.slice(0, offset).split('\n').length - 1,
        );
  }
  return `${Array.from(lines, (text) => text ?? '').join('\n')}\nexport {};\n`;
}
