/**
 * The theme of every page: the report, the site and the explorer. It has the design tokens, the base style of elements
 * and controls, and the style of the header. Its element rules have the lowest specificity, so any class overrides them.
 */
import { paletteCss } from './palette.ts';

/** `--cp-soft` is a surface between `paper` and `band`, and `--cp-rule` a divider that is lighter than `line`. */
export const tokensCss = (selector: string): string => `${selector}{
--cp-soft:color-mix(in srgb,var(--cp-band) 50%,var(--cp-paper));--cp-rule:color-mix(in srgb,var(--cp-line) 55%,var(--cp-paper));
--cp-sans:-apple-system,BlinkMacSystemFont,"Segoe UI",Roboto,"Noto Sans",Helvetica,Arial,sans-serif;
--cp-mono:ui-monospace,SFMono-Regular,Menlo,Consolas,"Liberation Mono",monospace;
--cp-text-xs:.75rem;--cp-text-s:.875rem;--cp-text-m:1rem;--cp-text-l:1.1875rem;--cp-text-xl:1.5rem;--cp-text-xxl:clamp(1.75rem,1.4rem + 1.5vw,2.25rem);
--cp-radius:8px;--cp-gutter:clamp(1rem,2.5vw,2rem);--cp-measure:46rem}`;

/** `--cp-top` is the height that the header covers, for other sticky elements. */
const tokens = `${paletteCss(':root')}${tokensCss(':root')}:root{color-scheme:light dark;--cp-top:0px}`;

const base = `
*,::before,::after{box-sizing:border-box}
[hidden]{display:none!important}
html{scroll-padding-top:calc(var(--cp-top) + 1rem);-webkit-text-size-adjust:100%}
body{margin:0;background:var(--cp-paper);color:var(--cp-ink);font:var(--cp-text-m)/1.6 var(--cp-sans);overflow-wrap:break-word;-webkit-font-smoothing:antialiased}
h1,h2,h3,h4{line-height:1.25;font-weight:650;text-wrap:balance}
h1{font-size:var(--cp-text-xxl);line-height:1.15;letter-spacing:-.02em;margin:0 0 1rem}
h2{font-size:var(--cp-text-xl);letter-spacing:-.015em}
h3{font-size:var(--cp-text-l);letter-spacing:-.01em}
h4{font-size:var(--cp-text-m)}
a{color:var(--cp-blue);text-decoration-color:color-mix(in srgb,currentColor 40%,transparent);text-underline-offset:.18em}
a:hover{text-decoration-color:currentColor}
:where(:focus-visible){outline:2px solid var(--cp-blue);outline-offset:2px}
code,kbd,pre{font-family:var(--cp-mono)}
code{font-size:.875em;background:var(--cp-band);padding:.12em .35em;border-radius:4px}
pre{font-size:.8125rem;line-height:1.6;background:var(--cp-soft);border:1px solid var(--cp-rule);border-radius:var(--cp-radius);padding:.8rem 1rem;overflow-x:auto}
:where(pre) code{font-size:inherit;background:none;padding:0}
kbd{font-size:var(--cp-text-xs);border:1px solid var(--cp-line);border-radius:4px;padding:0 .35em;color:var(--cp-faint)}
summary{cursor:pointer}
button,select,input{font:inherit;accent-color:var(--cp-blue)}
:where(button,.button,select,input:not([type=checkbox],[type=radio],[type=range],[type=file])){font-size:var(--cp-text-s);line-height:1.4;color:var(--cp-ink);background:var(--cp-paper);border:1px solid var(--cp-line);border-radius:6px;padding:.3rem .65rem;max-width:100%}
:where(button),.button{background:var(--cp-soft);font-weight:500;cursor:pointer}
.button{display:inline-block;color:var(--cp-ink);text-decoration:none}
:where(button:enabled,.button):hover{border-color:var(--cp-blue)}
:where(button):disabled{color:var(--cp-faint);opacity:.65;cursor:default}
:is(button,.button).primary{background:var(--cp-blue);border-color:var(--cp-blue);color:var(--cp-paper);font-weight:600}
.holds,.violated,.unknown,.neutral{font-weight:600}
.holds{color:var(--cp-green)}.violated{color:var(--cp-red)}.unknown{color:var(--cp-amber)}.neutral{color:var(--cp-ink)}
@media (prefers-reduced-motion:reduce){*{animation-duration:0s!important;transition:none!important}}`;

/** The mark is two dots, for "point against point". On a phone the links wrap to a second row, and nothing is sticky. */
const header = `
.site-header{display:flex;flex-wrap:wrap;align-items:center;gap:0 1.5rem;padding:0 var(--cp-gutter);background:var(--cp-paper);border-bottom:1px solid var(--cp-rule);font-size:var(--cp-text-s);overflow-wrap:normal}
.site-header a{text-decoration:none}
.site-header .brand{display:flex;align-items:center;gap:.55rem;height:3.5rem;color:var(--cp-ink);font-size:1.0625rem;font-weight:700;letter-spacing:-.01em}
.site-header .brand::before{content:"";width:22px;height:22px;background:radial-gradient(circle at 6px 16px,var(--cp-blue) 5.5px,transparent 6.2px),radial-gradient(circle at 16px 6px,var(--cp-pink) 5.5px,transparent 6.2px)}
.site-header .search{display:flex;align-items:center;gap:.5rem;margin-left:auto;padding:.3rem .75rem;border:1px solid var(--cp-rule);border-radius:var(--cp-radius);background:var(--cp-soft);color:var(--cp-faint)}
.site-header .search::before{content:"";width:14px;height:14px;background:radial-gradient(circle at 6px 6px,var(--cp-soft) 3.6px,currentColor 4.2px 5.2px,transparent 5.8px),linear-gradient(45deg,transparent 43%,currentColor 46% 54%,transparent 57%) 100% 100%/7px 7px no-repeat}
.site-header .search:hover{border-color:var(--cp-blue)}
.site-header nav{display:flex;gap:0 1.5rem;margin-left:auto;max-width:100%;overflow-x:auto}
.site-header nav a{display:flex;align-items:center;padding:.5rem 0;border-block:2px solid transparent;color:var(--cp-ink);font-weight:500;white-space:nowrap;outline-offset:-2px}
.site-header nav a:hover,.site-header nav [aria-current]{color:var(--cp-blue)}
.site-header nav [aria-current]{border-bottom-color:currentColor}
@media (max-width:51.99rem){.site-header .search+nav{flex:1 0 100%;justify-content:space-between;gap:0 .6rem;margin-top:-.4rem}}
@media screen and (min-width:52rem){:root{--cp-top:calc(3.5rem + 1px)}.site-header{position:sticky;top:0;z-index:20}.site-header .search{margin-left:5rem;width:min(14rem,14vw)}.site-header nav{align-self:stretch}}
@media print{.site-header{display:none}}`;

export const themeCss = `${tokens}${base}${header}\n`;
