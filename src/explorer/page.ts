/** The static part of the explorer page; the script fills in the rest. */
import { header } from '../reports/page/header.ts';
import { element, escapeHtml } from '../reports/page/markup.ts';

function button(id: string, text: string, title: string): string {
  return element('button', { type: 'button', id, title }, text);
}

function region(id: string, heading: string, content: string): string {
  return element(
    'section',
    { id, 'aria-labelledby': `${id}-heading` },
    `<h2 id="${id}-heading" tabindex="-1">${heading}</h2>${content}`,
  );
}

const simulationButtons = [
  button('run-on', 'Run on', 'Simulate until nothing changes any more (O)'),
  button('random', 'Random step', 'One random step, determined by the seed (R)'),
  '<label>seed <input id="seed" size="5" maxlength="100" autocomplete="off"></label>',
  button(
    'return',
    'Back to the file’s path',
    'To the step at which this path left the file’s path',
  ),
].join('');

const settingControls = [
  '<label>timing <select id="timing"><option>asynchronous</option><option>synchronous</option></select></label>',
  '<label><input type="checkbox" id="faults"> show faults</label>',
  '<label><input type="checkbox" id="limited"> only within the scope <span class="faint" id="scope"></span></label>',
].join('');

const keyboardHelp =
  '<p class="keys">Keys: <kbd>←</kbd> <kbd>→</kbd> back and forward, <kbd>Home</kbd> <kbd>End</kbd> ' +
  'first and last state, <kbd>1</kbd>–<kbd>9</kbd> take the step of that number, <kbd>O</kbd> run on, ' +
  '<kbd>R</kbd> random step, <kbd>F</kbd> find a violation, <kbd>N</kbd> to what can happen next.</p>';

const searchControls =
  '<button type="button" id="find" title="Searches every run that continues from this state (F)">Find a violation from here</button>' +
  '<label>of <select id="property"></select></label>' +
  '<label>in at most <select id="max-states"><option value="250000">250,000</option><option value="5000000">5 million</option></select> states</label>' +
  '<button type="button" id="stages" title="Checks the system from its initial state, as the check command does">Check in stages</button>' +
  '<button type="button" id="stop" hidden>Stop</button>';

const zoomButtons = [
  button('smaller', '−', 'Smaller picture (−)'),
  button('larger', '+', 'Larger picture (+)'),
  button('fit', 'Fit', 'As wide as the page (0)'),
].join('');

const compareControls =
  '<label>Compare with a run file <input type="file" id="other" accept=".jsonl"></label>' +
  button('alone', 'Close the other run', 'Shows this run alone again');

const comparisonRegion = region(
  'comparison',
  'Compared with another run',
  '<p id="difference" role="status"></p><dl id="decisions"></dl>' +
    button(
      'to-difference',
      'To the first difference',
      'To the first step that is not in both runs',
    ) +
    '<table><caption id="after"></caption><thead><tr><th scope="col">node</th><th scope="col">this run</th>' +
    '<th scope="col" id="other-name"></th></tr></thead><tbody id="compared-nodes"></tbody></table>' +
    '<div class="scroll pair" tabindex="0" role="region" aria-label="Both diagrams, scroll">' +
    '<img id="here-picture" alt=""><img id="there-picture" alt=""></div>',
);

const recordedRegion = region(
  'recorded',
  'The run as it was recorded',
  '<p id="correction" role="status"></p><p id="recorded-verdict"></p>' +
    '<ol id="recorded-decisions" tabindex="0" aria-label="Recorded decisions"></ol>' +
    '<p class="faint" id="recorded-states"></p>',
);

/** The markup that loads or inlines the style and the script. */
export interface PageParts {
  readonly head: string;
  readonly end: string;
  /** Whether the page is a file that contains the user's code. */
  readonly hasSource?: boolean;
}

const servedParts: PageParts = {
  head: '<link rel="stylesheet" href="/explorer.css">\n<script src="/explorer.js" defer></script>',
  end: '',
};

export const sourceNotice =
  '<p class="faint" id="notice">This file contains source code and the data of the run.</p>';

/** The page as one HTML document. */
export function pageHtml(
  system: string,
  { head, end, hasSource }: PageParts = servedParts,
): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(system)} – explorer</title>
${head}
</head>
<body>
${header()}
<main>
<div id="title">
<h1>${escapeHtml(system)}</h1>
<p class="faint" id="about"></p>
${hasSource ? sourceNotice : ''}
</div>
<div class="bar"><div id="playback"></div><label id="switch" hidden><input type="checkbox" role="switch" id="engine" autocomplete="off"> engine steps</label><p id="error" role="alert"></p></div>
<div id="cluster"></div>
<div id="calls" hidden></div>
<p id="more">${button('whole', 'Step by step', 'Shows the rest of the explorer')} Choose each step yourself, see the sequence diagram, and search for a violation.</p>
<div id="stepping">
<h2>Step by step</h2>
<p id="origin" hidden></p>
<div class="settings" role="group" aria-label="Steps, settings and search">
<div><output id="position"></output>${simulationButtons}</div>
<div>${settingControls}</div>
<div id="searching">${searchControls}</div>
<div>${compareControls}</div>
</div>
<p id="ending" role="status"></p>
<p id="message" role="status"></p>
<div id="finding" hidden>
<p id="found" role="status"></p>
<p class="faint" id="within"></p>
<ul id="results"></ul>
</div>
<noscript>This page needs its script.</noscript>
${recordedRegion}
${comparisonRegion}
<div id="regions">
${region('next', 'What can happen next', '<div id="offers"></div>')}
${region('diagram', 'Space-time diagram', `<p class="zoom">${zoomButtons}</p><div class="scroll" id="drawing" tabindex="0" role="region" aria-label="Diagram, scrolls"><div id="heads" aria-hidden="true"><img alt="" id="names"></div><img alt="" id="picture"></div>`)}
${region('machine', 'Statechart', '<p id="live" role="status"></p><div class="scroll" id="chart" tabindex="0" role="region" aria-label="Statechart, scrolls"></div>')}
${region('state', 'The state', '<p id="cuts"></p><div id="nodes"></div><h3>Messages in flight</h3><ul id="flight"></ul>')}
${region('path', 'The path so far', '<ol id="history"></ol>')}
${region('properties', 'Properties', '<ul id="judgements"></ul>')}
${region('story', 'The trace so far', '<div id="story-text" tabindex="0" role="group" aria-labelledby="story-heading"></div>')}
</div>
${keyboardHelp}
</div>
</main>
${end}</body>
</html>
`;
}
