/** What the explorer's page adds to the theme. */
import { themeCss } from '../reports/page/theme.ts';

/** One line for the name of the system, which leaves the first screen to the run. */
export const titleStyle = `
#title{display:flex;flex-wrap:wrap;align-items:baseline;gap:0 1rem;padding-top:.7rem}
#title h1{margin:0;font-size:var(--cp-text-xl)}
#title p{margin:0;max-width:70rem}
#title #notice{margin-left:auto}`;

export const pageStyle = `${themeCss}${titleStyle}
main{max-width:96rem;margin:0 auto;padding:0 var(--cp-gutter) 3rem;--trace-height:calc(100vh - 11rem);font-size:.9375rem;line-height:1.45;overflow-wrap:anywhere}
h2{font-size:var(--cp-text-m);margin:0 0 .6rem}
#stepping>h2{margin:2rem 0 .2rem;font-size:var(--cp-text-l)}
h3{font-size:.9375rem;margin:1rem 0 .35rem}
p{margin:.3rem 0}
ul,ol{margin:0;padding:0;list-style:none}
.faint,.keys,#more{color:var(--cp-faint);font-size:var(--cp-text-s)}
.keys{margin-top:2rem}#more button{margin-right:.5rem}
#stepping[inert]{opacity:.45}
#more,.cluster-only #stepping,.embedded .site-header,.embedded.cluster-only :is(#title,#more){display:none}
.cluster-only #more{display:block}
.embedded{--cp-top:0px}.embedded.cluster-only main{padding:0}
.calls-only :is(#regions,.keys,#origin,#random,#position),.read-only :is(#cluster,#stepping>h2,.settings,#ending){display:none}
.bar{position:sticky;top:var(--cp-top);z-index:5;display:flex;flex-wrap:wrap;align-items:center;gap:.3rem 1.4rem;padding:.45rem 0;background:var(--cp-paper);border-bottom:1px solid var(--cp-rule)}
.settings{display:flex;flex-wrap:wrap;gap:.5rem 1.8rem;padding:.6rem 0 0}
#playback{flex:1 1 20rem}
html{scroll-padding-top:calc(var(--cp-top) + 4rem)}
.settings>div{display:flex;flex-wrap:wrap;gap:.35rem .45rem;align-items:center;max-width:100%}
.bar,.settings,.zoom,.offer{font-size:var(--cp-text-s)}
#seed{width:4.5rem}
h2:focus-visible{outline:none;text-decoration:underline}
label{font-size:var(--cp-text-s);max-width:100%}label :is(select,input:not([type=checkbox])){margin-left:.2rem}.time{white-space:nowrap}
#position{margin-right:.4rem;font-weight:600;font-variant-numeric:tabular-nums}
#ending{margin:.7rem 0 .2rem;font-weight:600;border-left:4px solid var(--cp-slate);padding:.15rem 0 .15rem .7rem}
#ending[data-kind=settled]{border-color:var(--cp-green)}
#ending[data-kind=blocked]{border-color:var(--cp-amber)}
#ending[data-kind=violated]{border-color:var(--cp-red)}
#finding{border:1px solid var(--cp-line);border-left:4px solid var(--cp-blue);border-radius:var(--cp-radius);padding:.5rem .8rem;margin:.6rem 0}
#found{font-weight:600;margin:0}#results li{font-size:.9rem;padding:.15rem 0}.small{padding:.05rem .5rem;font-size:.82rem;margin-left:.5rem}
#message:empty,#within:empty,#error:empty,#cuts:empty{display:none}
#error{flex-basis:100%;color:var(--cp-red);font-weight:600}
#cuts{border-left:4px solid var(--cp-red);padding-left:.6rem}
#regions{display:grid;grid-template-columns:minmax(0,1fr);gap:1.2rem 1.8rem;margin-top:.9rem}
section{min-width:0;border-top:1px solid var(--cp-rule);padding-top:.7rem}
@media (min-width:46rem){
#regions{grid-template-columns:minmax(0,1fr) minmax(0,1fr)}
#next{grid-row:span 2}
}
@media (min-width:75rem){
#regions{grid-template-columns:minmax(0,22rem) minmax(0,1fr) minmax(0,24rem);grid-template-rows:repeat(4,auto) 1fr}
#next{grid-column:1;grid-row:1 / span 5}
#diagram{grid-column:2 / span 2;grid-row:1}
#diagram .scroll{max-height:30rem}
#picture{cursor:pointer}
#machine{grid-column:2 / span 2;grid-row:2}
#state{grid-column:2;grid-row:3 / span 3}
#path{grid-column:3;grid-row:3}
#properties{grid-column:3;grid-row:4}
#story{grid-column:3;grid-row:5}
}
.group{margin:0 0 .7rem}
.group>summary,.group>h3{font-size:.86rem;font-weight:600;margin:0 0 .3rem;color:var(--cp-faint)}
.group li{margin:0 0 .3rem}
.offer{display:block;width:100%;text-align:left;font-weight:400;border-left-width:4px;border-left-color:var(--cp-blue);padding:.35rem .6rem}
.offer .does{display:block;color:var(--cp-faint);font-size:.84rem}
.offer .number{float:right;margin-left:.5rem}
.repair .offer{border-left-color:var(--cp-green)}
.fault .offer{border-left-color:var(--cp-red);border-left-style:dashed;background:transparent}
.offer.ahead{border-color:var(--cp-violet)}
.ahead-word{color:var(--cp-violet);font-size:.84rem;font-weight:600}
.parting{font-size:.86rem;font-weight:600;color:var(--cp-red);border-top:1px dashed var(--cp-red);margin:1rem 0 .5rem;padding-top:.5rem}
#nodes{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,15rem),1fr));gap:.7rem}
.node{border:1px solid var(--cp-line);border-radius:var(--cp-radius);padding:.55rem .7rem;min-width:0}
.node.changed{box-shadow:0 0 0 2px var(--cp-blue)}
.node.down{border-style:dashed;background:var(--cp-band)}
.node h3{margin:0 0 .3rem;display:flex;justify-content:space-between;gap:.5rem}
.badge{font-size:.78rem;font-weight:600;border:1px solid currentColor;border-radius:99px;padding:0 .5rem;white-space:nowrap;align-self:start}
.badge.up{color:var(--cp-green)}.badge.down{color:var(--cp-red)}.badge.waiting{color:var(--cp-amber)}
.value{font-weight:600;font-size:1.02rem}
.node p{margin:.15rem 0;font-size:.88rem}
.log{font-size:.86rem}
.log li{padding-left:1.5em;text-indent:-1.5em}
details>summary{font-size:.86rem;color:var(--cp-faint)}
pre{margin:.3rem 0 0;padding:.4rem;font-size:var(--cp-text-xs);line-height:1.4;white-space:pre-wrap}
#other{font-size:inherit}::file-selector-button{font:inherit;color:inherit;padding:.25rem .65rem;border:1px solid var(--cp-line);border-radius:6px;background:var(--cp-soft)}
#flight li,#judgements li{font-size:.9rem;padding:.2rem 0}
.obstacle{color:var(--cp-red)}
#history{max-height:24rem;overflow-y:auto;border:1px solid var(--cp-line);border-radius:var(--cp-radius)}
#history button{display:block;font-weight:400;width:100%;text-align:left;border:0;border-radius:0;background:transparent;border-left:4px solid transparent;padding:.25rem .6rem}
#history .fault button{border-left-color:var(--cp-red)}
#history .repair button{border-left-color:var(--cp-green)}
#history .here button{background:var(--cp-band);font-weight:600}
#history .later button{color:var(--cp-faint)}
#history .number{display:inline-block;min-width:2.2em;color:var(--cp-faint);font-weight:400;font-variant-numeric:tabular-nums}
.marks{display:block;font-size:.82rem;font-weight:400;color:var(--cp-faint);padding-left:2.7em}
.cycle{font-size:.84rem;font-weight:600;color:var(--cp-violet);padding:.2rem .6rem;border-top:2px dashed var(--cp-violet)}
.status{font-weight:600}
.status.open{color:var(--cp-slate)}
.note{display:block;color:var(--cp-faint);font-size:.86rem}
#story-text{max-height:34rem;overflow-y:auto}
#story-text .moment{display:grid;grid-template-columns:3.6rem minmax(0,1fr);gap:.6rem;font-size:.92rem}
#story-text .moment p{margin:0 0 .35rem}
#story-text .when{text-align:right;color:var(--cp-faint);font-variant-numeric:tabular-nums}
#recorded{margin-top:.9rem}#correction{border-left:4px solid var(--cp-amber);padding-left:.7rem}#recorded-verdict{font-weight:600}
#recorded-decisions{position:relative;max-height:18rem;overflow-y:auto;border:1px solid var(--cp-line);border-radius:var(--cp-radius);font-size:.9rem}#recorded-decisions li{padding:.15rem .6rem}
#recorded-decisions .number{display:inline-block;min-width:2.6em;color:var(--cp-faint)}#recorded-decisions .divergence{font-weight:600;color:var(--cp-amber);border-top:2px dashed var(--cp-amber)}
#comparison{margin-top:.9rem}#comparison table{display:block;overflow-x:auto;overflow-wrap:normal;border-collapse:collapse;margin:.6rem 0;font-size:.92rem}#comparison caption{text-align:left;font-weight:600;padding:.2rem 0}
#comparison th,#comparison td{text-align:left;vertical-align:top;padding:.2rem 1rem .2rem 0;border-bottom:1px solid var(--cp-line)}#comparison .differs{font-weight:600;color:var(--cp-violet)}
#comparison dl{margin:.3rem 0}#comparison dt{color:var(--cp-faint);font-size:.88rem}#comparison dd{margin:0 0 .3rem}#other{width:auto;max-width:100%}
.pair{display:flex;gap:1rem;align-items:flex-start}.pair img{flex:none}#difference{font-weight:600}
.scroll{overflow:auto;max-height:46rem;border:1px solid var(--cp-line);border-radius:var(--cp-radius)}
#picture,#names{display:block;max-width:none}#heads{position:sticky;top:0;overflow:hidden;height:0}.zoom{display:flex;gap:.35rem;margin:0 0 .4rem}
#live{font-weight:600}#chart{max-height:34rem}#chart svg{display:block}#chart .live{fill:var(--cp-band);stroke:var(--cp-amber);stroke-width:3.5}
.chart-of{font-size:.82rem;padding:.1rem .55rem;margin:.15rem 0}.chart-of[aria-pressed=true]{border-color:var(--cp-amber)}
@media (max-width:46rem){.bar{position:static}}
`;
