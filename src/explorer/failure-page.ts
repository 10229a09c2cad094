/** The trace viewer alone as one HTML file, for a run that a browser cannot execute, such as one of real services. */
import { header, icon } from '../reports/page/header.ts';
import { escapeHtml } from '../reports/page/markup.ts';
import { themeCss } from '../reports/page/theme.ts';
import { traceRows } from '../reports/trace/text.ts';
import { sourceNotice } from './page.ts';
import { hashOf, inlineScript, viewerScript } from './page-script.ts';
import { titleStyle } from './page-style.ts';
import type { TraceDocument } from './trace-document.ts';

const style = `${themeCss}${titleStyle}
main{max-width:96rem;margin:0 auto;padding:0 var(--cp-gutter) 1rem;overflow-wrap:anywhere;--trace-height:calc(100vh - 8.5rem)}
.faint{color:var(--cp-faint);font-size:var(--cp-text-s)}`;

/** `command` is the one that writes the page. */
export async function failurePage(
  system: string,
  shown: TraceDocument,
  command: string,
): Promise<string> {
  const script = inlineScript(await viewerScript());
  const policy = `default-src 'none'; script-src '${hashOf(script)}'; style-src '${hashOf(style)}'; img-src data:; base-uri 'none'; form-action 'none'`;
  const { violation } = shown.trace;
  const title = `${system} – ${violation === undefined ? 'a run' : (violation.property ?? 'a failed run')}`;
  const rows = traceRows(shown.trace).map(({ when, text }) => `${when} ${text}`);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${escapeHtml(title)}</title>
${icon}
<style>${style}</style>
</head>
<body>
${header()}
<main>
<div id="title"><h1>${escapeHtml(system)}</h1>${sourceNotice}</div>
<div id="calls"></div>
<noscript><pre>${escapeHtml([title, ...(violation?.facts ?? []), ...rows].join('\n'))}</pre></noscript>
<p class="faint">Made by <code>${escapeHtml(command)}</code>.</p>
</main>
<script type="application/json" id="trace">${JSON.stringify(shown).replaceAll('<', '\\u003c')}</script>
<script>${script}</script>
</body>
</html>
`;
}
