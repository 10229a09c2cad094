/**
 * What the trace viewer adds to the theme. It adapts to the width of its container, and a page can limit its height with
 * `--trace-height`.
 */
import { hues } from '../../../reports/page/palette.ts';
import { themeCss } from '../../../reports/page/theme.ts';

// A step starts in its column, and may extend over the later ones. `--pitch` leaves the last column room for a call.
export const traceStyle = `${themeCss}
${hues.map((hue) => `.${hue}{--hue:var(--cp-${hue})}`).join('')}
:host{display:block;container:viewer/inline-size;margin:.6rem 0}
.viewer{display:flex;flex-direction:column;gap:.6rem;color:var(--cp-ink);font:var(--cp-text-s)/1.4 var(--cp-sans);text-align:left;overflow-wrap:anywhere}
h2,h3,p,ul{margin:0;padding:0}
ul{list-style:none}
.faint{color:var(--cp-faint)}
.violation{flex:none;display:flex;flex-wrap:wrap;align-items:baseline;gap:.25rem 1rem;padding:.55rem .8rem;border-left:4px solid var(--cp-red);border-radius:4px var(--cp-radius) var(--cp-radius) 4px;background:color-mix(in srgb,var(--cp-red) 7%,var(--cp-paper))}
.violation>:is(p,.waits,details){flex-basis:100%;min-width:0}
.violation summary{font:var(--cp-text-xs)/1.5rem var(--cp-mono);margin-block:-.125rem}
.violation :not([open])>summary{overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
h2{font-size:var(--cp-text-l)}
.facts{display:flex;flex-wrap:wrap;gap:.25rem .4rem;min-width:0}
.facts li{padding:.1rem .45rem;border:1px solid var(--cp-red);border-radius:4px;background:var(--cp-paper);font:600 .8125rem/1.4 var(--cp-mono);white-space:pre-wrap}
.waits li{font:.8125rem/1.5 var(--cp-mono)}
.panes{display:grid;grid-template-columns:minmax(0,1fr);min-height:0;border:1px solid var(--cp-line);border-radius:var(--cp-radius);overflow:hidden}
.title{display:flex;flex-wrap:wrap;align-items:baseline;gap:0 .7rem;padding:.3rem .7rem;border-bottom:1px solid var(--cp-rule);background:var(--cp-soft);font-size:.8125rem}
.title h3{font-size:inherit}
.title label{margin-left:auto}
.title input{margin:0;vertical-align:-2px}
.steps{container-type:inline-size;display:flex;flex-direction:column;min-height:0}
.steps>*{--width:calc(100cqw - 3.6rem);--pitch:min(var(--width)/var(--columns),(var(--width) - min(16rem,var(--width)*.6))/max(1,var(--columns) - 1))}
.steps>p{padding:.5rem .7rem}
.heads{flex:none;display:flex;padding-left:2.5rem;border-bottom:1px solid var(--cp-rule)}
.heads:empty{display:none}
.head{flex:none;width:var(--pitch);padding:.25rem 0 .25rem .45rem;border-left:3px solid var(--hue);color:var(--hue);font-weight:650;line-height:1.25}
.head:last-child{flex:1}
[role=listbox]{position:relative;max-height:var(--trace-list-height,26rem);overflow-y:auto;outline:none}
[role=listbox]:focus-visible:not([aria-activedescendant]){outline:2px solid var(--cp-blue);outline-offset:-2px}
:focus-visible>[aria-selected=true]::after{content:"";position:absolute;inset:0;border:2px solid var(--cp-blue);pointer-events:none}
[role=option]{position:relative;display:flex;padding:1px 0;cursor:pointer}
[role=option]:hover{background:var(--cp-soft)}
[role=option][aria-selected=true]{background:var(--cp-band);box-shadow:inset 4px 0 var(--cp-blue)}
.number{flex:none;width:2.5rem;padding:.2rem .45rem 0 0;text-align:right;color:var(--cp-faint);font-size:var(--cp-text-xs);font-variant-numeric:tabular-nums;white-space:nowrap}
.lanes{position:relative;flex:1;min-width:0;margin:-1px 0;padding:2px .4rem 2px 0;background:repeating-linear-gradient(90deg,var(--cp-rule) 0 1px,transparent 1px var(--pitch)) 1px 0/calc(var(--pitch)*(var(--columns) - 1) + 1px) 100% no-repeat}
.cell{position:relative;display:flow-root;width:fit-content;min-width:calc(var(--pitch) - .4rem);margin-left:calc(var(--pitch)*var(--column,0));padding:.1rem .45rem;border-left:3px solid var(--hue);border-radius:0 4px 4px 0;background:color-mix(in srgb,var(--hue) 7%,var(--cp-paper));font-size:.8125rem}
.cell.wide{--hue:var(--cp-slate);width:auto}
.code,.result,.change{font-family:var(--cp-mono);font-size:var(--cp-text-xs)}
.result{font-weight:700}
.error .result{color:var(--cp-red)}
.change{display:block;font-weight:400;color:var(--cp-faint)}
.line,.time{float:right;margin:.1rem 0 0 .8rem;color:var(--cp-faint);font-size:.6875rem;font-weight:400}
.cell:is(.commit,.rollback){border-bottom:2px solid var(--hue);font-weight:650}
.cell:is(.wait,.timeout){--hue:var(--cp-amber);outline:1px dashed var(--cp-amber);outline-offset:-1px}
.cell.race{outline:2px solid var(--cp-red);outline-offset:-1px}
.cell:is(.fault,.end){--hue:var(--cp-red);color:var(--cp-red);font-weight:600}
.blocked{position:absolute;inset-block:0;left:calc(var(--pitch)*var(--column));width:7px;background:repeating-linear-gradient(135deg,var(--cp-amber) 0 2px,transparent 2px 5px)}
.cycle{margin:.2rem 0;border-top:2px dashed var(--cp-violet);color:var(--cp-violet);font-weight:600}
.caller{position:absolute;clip-path:inset(50%);white-space:nowrap;width:1px;overflow:hidden;font-weight:650}
.crowded .caller{position:static;clip-path:none;white-space:normal}
.crowded .heads{display:none}
@container (min-width:40rem){.steps:not(.several) .cell:not(.wide){width:calc(var(--pitch) - .4rem)}}
@container (max-width:30rem){
.several .caller{position:static;clip-path:none;white-space:normal}
.several .heads,.line,.keys{display:none}}
.details{min-height:0;overflow:auto;border-top:1px solid var(--cp-line);outline-offset:-2px}
.details>div>div+div>.title{border-top:1px solid var(--cp-rule)}
.summary{margin:.4rem .7rem;font-size:.8125rem;white-space:pre-wrap}
.source{position:relative;max-height:10.5rem;overflow:auto;outline-offset:-2px}
.source>div{display:flex;font:var(--cp-text-xs)/1.55 var(--cp-mono)}
.source span{flex:none;width:2.6rem;padding-right:.6rem;text-align:right;color:var(--cp-faint);user-select:none}
.source code{padding:0 .5rem 0 0;background:none;font:inherit;white-space:pre;tab-size:2}
.source .current code{white-space:pre-wrap}
.source .current{background:color-mix(in srgb,var(--cp-blue) 13%,var(--cp-paper));box-shadow:inset 4px 0 var(--cp-blue)}
.source .current span{color:inherit;font-weight:700}
table{margin:.45rem .7rem .6rem;min-width:min(14rem,80%);border-collapse:collapse;font:var(--cp-text-xs)/1.4 var(--cp-mono);overflow-wrap:break-word}
caption{padding-bottom:.15rem;text-align:left;font-weight:700}
th,td{padding:.15rem .55rem;border:1px solid var(--cp-rule);text-align:left;vertical-align:top}
th{background:var(--cp-soft);color:var(--cp-faint);font-weight:400}
.changed td{background:color-mix(in srgb,var(--cp-amber) 12%,var(--cp-paper))}
ins{font-weight:700;text-decoration-color:var(--cp-amber);text-decoration-thickness:2px;text-underline-offset:2px}
@container viewer (min-width:52rem){
.viewer{max-height:max(26rem,var(--trace-height,40rem))}
.panes{grid-template:minmax(0,1fr)/minmax(0,3fr) minmax(0,2fr)}
[role=listbox]{max-height:none}
.details{border-top:0;border-left:1px solid var(--cp-line)}}
@media print{.viewer,[role=listbox]{max-height:none!important}}
`;
