/**
 * What the cluster view adds to the theme. The tokens come from the page, but its rules do not enter a shadow root. The
 * view adapts to the width of its container, not of the window.
 */
import { hues } from '../../../reports/page/palette.ts';
import { themeCss } from '../../../reports/page/theme.ts';

export const clusterStyle = `${themeCss}
${hues.map((hue) => `.${hue}{--hue:var(--cp-${hue})}`).join('')}
:host{display:block;container-type:inline-size;margin:.7rem 0}
.view{border:1px solid var(--cp-line);border-radius:12px;padding:.75rem;background:var(--cp-paper);color:var(--cp-ink);font:var(--cp-text-s)/1.4 var(--cp-sans);text-align:left;overflow-wrap:anywhere;outline:none}
p,ul{margin:0;padding:0}
.faint{color:var(--cp-faint)}
button{white-space:nowrap}
button[aria-disabled=true]{color:var(--cp-faint);border-style:dashed;cursor:default}
.toolbar,.footer,.head,.buttons{display:flex;flex-wrap:wrap;gap:.3rem;align-items:center}
:host(#playback){margin:0}
.play{width:4.2rem}
.time{display:flex;flex:1 1 9.5rem;align-items:center;gap:.3rem}
.time input{flex:1;width:0;height:1.8rem}
.clock{white-space:nowrap;min-width:4.2em;text-align:right;font-variant-numeric:tabular-nums}
.icon{display:grid;place-items:center;width:2rem;padding:0}
.icon svg{width:13px;fill:none;stroke:currentColor;stroke-width:1.7;stroke-linecap:round;stroke-linejoin:round}
.toolbar :is(button,select){height:2rem}
.caption{margin:.6rem 0 .3rem;min-height:6.2rem}
.event{margin-bottom:.2rem;font-size:16px;line-height:1.35;font-weight:600}
.status,.end{display:inline;color:var(--cp-faint)}
.status:not([data-kind=unknown])::before{content:"";display:inline-block;width:.6em;height:.6em;margin-right:.45em;border-radius:50%;background:var(--hue,var(--cp-slate))}
.status[data-kind=settled]{--hue:var(--cp-green)}
.status[data-kind=blocked]{--hue:var(--cp-amber);color:var(--cp-ink)}
.status[data-kind=violated]{--hue:var(--cp-red);color:var(--cp-red);font-weight:600}
.notice.error{color:var(--cp-red);font-weight:600}
.earlier:not(:empty){margin:.3rem 0;padding-left:.5rem;border-left:3px solid var(--cp-red)}
.footer{margin-top:.3rem}
.footer>span{flex:1 1 17rem;font-size:13px}
.body{display:grid;grid-template-columns:minmax(0,1fr);gap:.4rem 1rem;align-items:start}
.stage{display:block;width:100%;max-height:20rem;overflow:visible;user-select:none}
.stage text{font-size:12.5px;fill:var(--cp-ink);text-anchor:middle}
.stage [role=button]{cursor:pointer;outline:none}
.paper{fill:var(--cp-paper)}
.box{fill:var(--hue);fill-opacity:.13;stroke:var(--hue);stroke-width:2}
.node.down .box{stroke-dasharray:5 4}
.node:is(:hover,:focus-visible) .box{stroke-width:4}
.stage .name{font-weight:700;font-size:13.5px}
.badge{fill:var(--cp-paper);stroke:var(--hue)}
.stage .badge-text{font-size:10.5px}
.mini{fill:var(--hue);stroke:var(--hue)}
.mini.pending{fill-opacity:.15}
.site{fill:var(--cp-band);stroke:var(--cp-band);stroke-width:16;stroke-linejoin:round}
.stage .site-name{text-anchor:start;fill:var(--cp-faint);font-size:12px}
@media (prefers-reduced-motion:no-preference){.node{transition:transform .3s}}
.labels{pointer-events:none}
.timer{fill:var(--hue)}
.target{fill:transparent;stroke:transparent}
line.target{stroke-width:14}
.wire{stroke:var(--cp-line);stroke-width:1.5}
:where(.many,.unused) .wire{stroke:transparent}
.cut .wire{stroke:var(--cp-red);stroke-dasharray:2 5}
.partitioned .cut .wire{stroke:transparent}
.stage .link:is(:hover,:focus-visible) .wire{stroke:var(--cp-blue);stroke-width:3}
.wall{stroke:var(--cp-red);stroke-width:4;stroke-linecap:round;pointer-events:none}
.message path{fill:var(--cp-ink)}
.message.stopped path{fill:var(--cp-red)}
.message text{font-size:12px;stroke:var(--cp-paper);stroke-width:3;paint-order:stroke;pointer-events:none}
.message:is(:hover,:focus-visible) .target{stroke:var(--cp-blue);stroke-width:2}
.unlabelled text{display:none}
.nodes{list-style:none}
.nodes>li{padding:.3rem 0;border-top:1px solid var(--cp-rule)}
.buttons{margin-left:auto}
.buttons button{font-size:12.5px;padding:.15rem .4rem}
.state{color:var(--hue,inherit);font-weight:600}
.down .details{filter:grayscale(1)}
.fields,.cells{display:flex;flex-wrap:wrap;align-items:center;font-size:13px}
.fields{gap:0 .8rem}
.cells{gap:2px;min-height:2.3rem}
.cells>.faint{margin-right:.3rem}
.cell{display:inline-flex;flex-direction:column;min-width:3.4rem;max-width:9rem;padding:0 .25rem;border:1.5px solid var(--hue);border-radius:4px;background:color-mix(in srgb,var(--hue) 22%,transparent);font-size:12px;line-height:1.25;text-align:center}
.cell>*{overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.cell small{font-size:11px}
.cell.pending{border-style:dashed;background:none}
.setup{margin-top:.4rem}
.setup p{margin:.3rem 0}
.grid{display:grid;grid-template-columns:repeat(auto-fill,minmax(9.5rem,1fr));gap:.4rem .6rem;margin:.4rem 0}
.grid label{display:flex;flex-direction:column;font-size:13px;min-width:0}
.rule{display:flex;gap:.4rem;align-items:baseline;margin:.2rem 0}
.compact .stage{max-height:23rem}
.compact :is(.nodes,.end,.earlier,.footer,.setup,select){display:none}
@container (min-width:30rem){.caption{min-height:4.3rem}}
@container (min-width:42rem){
.view:not(.compact) .body{grid-template-columns:minmax(0,5fr) minmax(0,6fr)}
.view:not(.compact) .stage{max-height:27rem}
.nodes{max-height:34rem;overflow-y:auto}
}
`;
