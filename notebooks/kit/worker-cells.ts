/**
 * Cells that run in a worker. The cells that they depend on are evaluated again in the worker; the page sends only the
 * values of controls and of other worker cells.
 */
import { codeOf } from './cell-code.ts';
import type { Cell } from './cells.ts';

const importStatement = /^import\s[^;]*?from\s+'([^']+)';$/gm;

/** Whether the cell displays something or has a control, and so cannot run in a worker. */
const needsPage = (cell: Cell): boolean => codeOf(cell.value).inputs.some(isPageGlobal);
const isPageGlobal = (name: string): boolean =>
  ['view', 'display', 'Inputs', 'document'].includes(name);

interface Dependencies {
  /** The cells that the worker runs, in this order; the requested one is the last. */
  readonly cells: readonly Cell[];
  /** The names of the values that the page sends. */
  readonly sent: readonly string[];
}

function dependenciesOf(target: Cell, allCells: readonly Cell[]): Dependencies {
  const cellByOutput = new Map(
    allCells
      .filter(({ mode }) => mode === 'ts')
      .flatMap((cell) => codeOf(cell.value).outputs.map((name) => [name, cell] as const)),
  );
  const cells = new Set<Cell>();
  const sent = new Set<string>();
  const visit = (cell: Cell): void => {
    for (const name of codeOf(cell.value).inputs) {
      const definer = cellByOutput.get(name);
      if (definer === undefined || definer.value.match(importStatement) !== null) continue;
      if (needsPage(definer) || definer.isInWorker === true) sent.add(name);
      else if (!cells.has(definer)) visit(definer);
    }
    cells.add(cell);
  };
  visit(target);
  return { cells: [...cells], sent: [...sent] };
}

/** The module that serves the worker cells of a lesson; empty if it has none. */
export function workerModule(allCells: readonly Cell[]): string {
  const workerCells = allCells.filter(({ isInWorker }) => isInWorker);
  if (workerCells.length === 0) return '';
  const used = workerCells
    .flatMap((cell) => dependenciesOf(cell, allCells).cells)
    .flatMap(({ value }) => codeOf(value).inputs);
  // Most helpers of the page need a document, so the worker gets only those that it uses.
  const isUsed = (statement: string) =>
    codeOf(statement).outputs.some((name) => used.includes(name));
  const imports = allCells
    .filter(({ mode }) => mode === 'ts')
    .flatMap(({ value }) => [...value.matchAll(importStatement)])
    .filter(([text, from = '']) => !from.startsWith('./page/') || isUsed(text))
    .map(([text]) => text.replace(/'counterpoint';$/, "'./kit/in-worker.ts';"));
  const bodies = workerCells.map((cell) => {
    const { cells, sent } = dependenciesOf(cell, allCells);
    const steps = cells.map((cell) => {
      const { body, inputs, outputs } = codeOf(cell.value);
      return `const {${outputs}} = await (${body})(${inputs});`;
    });
    return `${cell.id}: async ({${sent}}) => {\n${steps.join('\n')}\nreturn {${codeOf(cell.value).outputs}};\n}`;
  });
  const serve = `serveCells({${bodies.join(',\n')}});`;
  return [...imports, "import { serveCells } from './kit/in-worker.ts';", serve].join('\n');
}

/** The code that the page runs in place of a worker cell: it evaluates the cell in a worker and shows the progress. */
export function clientCode(target: Cell, allCells: readonly Cell[], lesson: string): string {
  const { outputs, inputs } = codeOf(target.value);
  if (needsPage(target))
    throw new Error(
      `line ${target.line}: a worker cell has no page, so it may not use ${inputs.filter(isPageGlobal).join(', ')}; show its values in another cell`,
    );
  const { sent } = dependenciesOf(target, allCells);
  return [
    `const { ${outputs.join(', ')} } = await import('./kit/worker-cell-client.ts').then((client) =>`,
    `  client.evaluateInWorker('${lesson}', { id: ${target.id}, given: { ${sent.join(', ')} }, display, invalidation }),`,
    `);`,
  ].join('\n');
}
