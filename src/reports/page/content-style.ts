/** The style of a page's content: prose, figures, cards, tables and traces. Prose keeps its measure; the rest may be wider. */

const prose = `
:where(main) :where(p,ul,ol,dl,blockquote,figcaption){max-width:var(--cp-measure)}
:where(main) :where(p,ul,ol){margin:.9rem 0}
:where(main) :where(ul,ol){padding-left:1.4rem}
:where(main li+li){margin-top:.3rem}
:where(main) h1{max-width:24em}
:where(main) h2{margin:3rem 0 .8rem;padding-top:1.5rem;border-top:1px solid var(--cp-rule)}
:where(main) :is(h3,h4){margin:1.8rem 0 .5rem}
:where(main) :is(h1,h2,h3) code{background:none;padding:0}
:where(main) :where(p,li,figcaption) code{overflow-wrap:anywhere}
:where(main) img{max-width:100%;height:auto}
blockquote{margin:1rem 0;padding-left:1rem;border-left:3px solid var(--cp-line)}
hr{margin:2rem 0;border:0;border-top:1px solid var(--cp-rule)}
.lead{font-size:clamp(1rem,.9rem + .5vw,1.125rem);line-height:1.55}
.equal,.unequal{padding:.6rem .9rem;border-left:3px solid var(--cp-green);border-radius:0 var(--cp-radius) var(--cp-radius) 0;background:var(--cp-soft)}
.unequal{border-color:var(--cp-red)}
.note,figcaption,.when,main>footer{color:var(--cp-faint);font-size:var(--cp-text-s)}
main>footer{margin-top:3rem;border-top:1px solid var(--cp-rule)}
:where(main) details{margin:.6rem 0}
:where(main) details details{margin-left:1.1rem}
:where(main) summary{color:var(--cp-blue)}
:target>summary{background:var(--cp-band);font-weight:600}`;

/** A region that scrolls sideways has a shadow on each edge that hides something. */
const figures = `
figure{margin:1.25rem 0}
figcaption{margin-top:.6rem;line-height:1.5}
main p.download{margin:.2rem 0 .6rem;font-size:var(--cp-text-xs)}
.scroll{overflow-x:auto;max-width:100%}
.scroll>pre{overflow:visible;width:max-content;min-width:100%;box-sizing:border-box}
.scroll:has(>table){--shadow:color-mix(in srgb,var(--cp-ink) 28%,transparent);background:linear-gradient(90deg,var(--cp-paper) 50%,transparent) 0/3rem 100% no-repeat local,linear-gradient(270deg,var(--cp-paper) 50%,transparent) 100%/3rem 100% no-repeat local,linear-gradient(90deg,var(--shadow),transparent) 0/.8rem 100% no-repeat,linear-gradient(270deg,var(--shadow),transparent) 100%/.8rem 100% no-repeat}
.scroll .space-time{min-width:34rem;display:block}
main .stepping .controls{top:var(--cp-top)}
main :is(.chart,.space-time) text{font-family:var(--cp-sans)}
figure .chart{display:block;width:100%;max-width:34rem}
.plot .chart{display:block;width:100%;max-width:none!important}
.for-narrow{display:none}
@media screen and (max-width:40rem){.for-narrow{display:block}.for-wide{display:none}}
.panels,.cards{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(max(24rem,40%),100%),1fr));gap:1rem}
.panels{align-items:end;column-gap:2rem}
.cards{margin:1.25rem 0}
.card{display:flex;flex-direction:column;min-width:0;padding:clamp(.75rem,1.5vw,1.1rem);border:1px solid var(--cp-rule);border-radius:12px}
.card.wide{grid-column:1/-1}
.card>:first-child{margin:0}.card>:last-child{margin-bottom:0}
.card>p:not(.note){margin:.5rem 0;font-size:.9375rem;line-height:1.5}
.card>ul{margin:.3rem 0;font-size:.9375rem}
.card figure{margin:.6rem 0}
.card>details:last-child{margin-top:auto;font-size:.8125rem}
.card :is(figcaption,.note){font-size:.8125rem}
.slider>label{display:flex;flex-wrap:wrap;gap:.2rem .8rem;align-items:center;font-weight:600}
.slider>label input{flex:1 1 9rem;max-width:24rem;height:2.1rem}
.story{display:grid;grid-template-columns:max-content minmax(0,1fr);gap:.25rem .9rem;margin:.6rem 0;max-width:var(--cp-measure);font-size:.9375rem}
.story .when{text-align:right}
.story p{margin:0 0 .25rem}`;

const tables = `
table{border-collapse:collapse;font-size:var(--cp-text-s);line-height:1.45;font-variant-numeric:tabular-nums}
:where(main) table{margin:.5rem 0}
th,td{text-align:left;vertical-align:top;padding:.45rem 1.1rem .45rem 0;border-bottom:1px solid var(--cp-rule)}
:is(th,td):where(:last-child){padding-right:0}
th{font-weight:600}
thead th{vertical-align:bottom;border-color:var(--cp-line)}
td.number,th.number{text-align:right}
td .note,th .note{font-size:var(--cp-text-xs);font-weight:400}
td a{text-decoration-color:var(--cp-line)}
thead .group>*{border:0;padding-bottom:0;color:var(--cp-faint);font-size:var(--cp-text-xs)}
tbody .group th{padding:.35rem .5rem;background:var(--cp-soft);font-size:.8125rem}
table .group-start{padding-left:.6rem}
table :is(td,th).group-start{border-left:1px solid var(--cp-rule)}
table.wide{width:100%;min-width:58rem}
table.wide tr:not(.group)>:first-child{position:sticky;left:0;background:var(--cp-paper);min-width:8rem}
.counts td:first-child{overflow-wrap:anywhere}
@media (max-width:56rem){.counts th,.counts td{padding-right:.4em}.counts th.number{writing-mode:vertical-rl;vertical-align:top;white-space:nowrap;line-height:1.2}}`;

/** The rows become cards when the region, not the window, is too narrow for the columns. */
const cardTables = `
.scroll:has(>.as-cards){container-type:inline-size}
.as-cards{width:100%;font-size:.8125rem;line-height:1.35}
.as-cards :is(th,td){padding-right:.6rem}
.as-cards .note{display:inline-block;margin-top:.1rem;line-height:1.25}
@container (max-width:56rem){
.as-cards,.as-cards :is(th,td),.as-cards tr{display:block}
.as-cards{font-size:var(--cp-text-s)}
.as-cards thead{display:none}
.as-cards tbody{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(20rem,100%),1fr));gap:.75rem;margin-bottom:1.25rem}
.as-cards tr:not(.group){padding:.75rem .9rem;border:1px solid var(--cp-line);border-radius:12px}
.as-cards tbody .group{grid-column:1/-1}
table.as-cards tbody tr>:is(th,td){padding:0;border:0;background:none;text-align:left}
table.as-cards tbody tr>th{font-size:var(--cp-text-m)}
.as-cards [data-group]::before{content:attr(data-group);display:block;margin:.5rem 0 .1rem;padding-top:.5rem;border-top:1px solid var(--cp-rule);font-size:var(--cp-text-xs);font-weight:650}
.as-cards [data-label]{display:grid;grid-template-columns:minmax(0,2fr) minmax(0,3fr);gap:.75rem;padding:.2rem 0}
.as-cards [data-label]::before{content:attr(data-label);color:var(--cp-faint)}}`;

const print = `
@media print{.download{display:none}table.wide{min-width:0}details{display:block}figure,tr{break-inside:avoid}a{color:inherit}.scroll{overflow:visible}.scroll .space-time{min-width:0}}`;

export const contentCss = `${prose}${figures}${tables}${cardTables}${print}\n`;
