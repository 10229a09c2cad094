/** The styles that the views add to a page. No rule applies outside a view. */
import { UserError } from '../../../model/index.ts';
import { schemePaletteCss } from '../../../reports/page/palette.ts';
import { tokensCss } from '../../../reports/page/theme.ts';
import { el } from '../dom.ts';

// A diagram has its own palette, which follows the system rather than the page. The shadow acts as padding that shows
// only on a page of another colour.
const viewStyle = `${schemePaletteCss('.cp-view,.cp-view .space-time')}${tokensCss('.cp-view')}
.cp-view:not(.cluster-view){display:flow-root;min-width:0;margin:1rem 0;border-radius:1px;background:var(--cp-paper);box-shadow:0 0 0 .5rem var(--cp-paper);color:var(--cp-ink);font:var(--cp-text-m)/1.5 var(--cp-sans);text-align:left;overflow-wrap:break-word}
.cp-view .cp-view{margin-bottom:0}
.cp-view :is(p,dl,details,pre){margin:.6rem 0}
.cp-view :is(p,dl){max-width:var(--cp-measure)}
.cp-view table{width:auto;max-width:100%;margin:0;border-collapse:collapse;color:inherit;font:var(--cp-text-s)/1.45 var(--cp-sans)}
.cp-view :is(th,td){padding:.45rem 1.1rem .45rem 0;border-bottom:1px solid var(--cp-rule);color:inherit;text-align:left;vertical-align:top}
.cp-view :is(th,td):last-child{padding-right:0}
.cp-view td:nth-child(odd){min-width:7.5rem;overflow-wrap:anywhere}
.cp-view :is(th,td>span){font-weight:600}
.cp-view .holds{color:var(--cp-green)}.cp-view .violated{color:var(--cp-red)}.cp-view .unknown{color:var(--cp-amber)}
.cp-view dl{display:grid;grid-template-columns:max-content minmax(0,1fr);gap:.125rem .75rem;font-size:var(--cp-text-s)}
.cp-view dt{color:var(--cp-faint)}
.cp-view dd{grid-column:2;margin:0}
.cp-view dd.item{display:list-item;margin-left:1.2em}
.cp-view summary{color:var(--cp-blue);cursor:pointer}
.cp-view pre{padding:.8rem 1rem;border:1px solid var(--cp-rule);border-radius:var(--cp-radius);background:var(--cp-soft);font:.8125rem/1.6 var(--cp-mono)}
.cp-view :is(pre,.scroll){overflow-x:auto}
@media print{.cp-view{color-scheme:light}}`;

export function styled<T extends HTMLElement>(view: T): T {
  addOnce('style', viewStyle);
  view.classList.add('cp-view');
  return view;
}

/** All views of a page share one style sheet and one script. */
export function addOnce(tag: 'style' | 'script', text: string): void {
  const id = `cp-view-${tag}`;
  if (document.getElementById(id) === null) document.head.append(el(tag, { id }, [text]));
}

export function requireDocument(view: string): void {
  if (typeof document !== 'undefined') return;
  throw new UserError(
    `${view} needs the document of a browser; in Node or Jupyter, use story and spaceTimeSvg from counterpoint/reports`,
    'invalid-usage',
  );
}
