/** Finds the faults in the layout of a lesson. */
import type { Page } from 'playwright-core';

/** The greatest distance from the last of several controls to their output, in px. */
const maxDistance = 300;

// Diagrams of runs, statecharts and long histories are exempt: they keep the size of their text, and scroll in a labelled region.
const script = `(() => {
  const problems = [];
  const shown = (selector, root = document) =>
    [...root.querySelectorAll(selector)].filter((element) => element.checkVisibility({ opacityProperty: true }));
  const box = (element) => element.getBoundingClientRect();
  const nameOf = (element) => element.getAttribute('aria-label') ?? element.textContent.trim().slice(0, 40);
  if (document.documentElement.scrollWidth > innerWidth) problems.push('the page scrolls sideways');
  for (const element of shown('main table, main svg.chart:not(.scroll > *)')) {
    const isCutOff =
      box(element).right > box(element.closest('.observablehq--cell')).right + 1 ||
      (element.matches('table') && element.scrollWidth > element.clientWidth + 1);
    if (isCutOff) problems.push('cut off: ' + nameOf(element));
  }
  for (const chart of shown('main svg.chart')) {
    const labels = shown('text', chart).filter(({ textContent }) => textContent !== '');
    for (const [index, label] of labels.entries())
      for (const other of labels.slice(index + 1)) {
        const [a, b] = [box(label), box(other)];
        const width = Math.min(a.right, b.right) - Math.max(a.left, b.left);
        const height = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
        if (width > 0 && height > 3) problems.push('overlap: ' + nameOf(label) + ' and ' + nameOf(other));
      }
  }
  for (const diagram of shown('main svg.space-time')) {
    const label = diagram.querySelector('text');
    const size = parseFloat(getComputedStyle(label).fontSize) * label.getScreenCTM().a;
    if (size < 9.9) problems.push('small text: ' + nameOf(diagram));
  }
  const parts = shown('main :is(h2, form[class*=inputs-], svg, table, .cluster-view, strong, .holds, .violated)');
  for (const [index, part] of parts.entries()) {
    const next = parts[index + 1];
    if (!part.matches('form') || next?.matches('form')) continue;
    if (!next || next.matches('h2') || box(next).top - box(part).bottom > ${maxDistance})
      problems.push('no output beside: ' + nameOf(part));
  }
  return problems;
})()`;

export const layoutProblems = (page: Page): Promise<readonly string[]> => page.evaluate(script);
