/** The home page of the site, and the layout of its other static pages. */
import { element, escapeHtml } from '../../src/reports/page/markup.ts';
import { code, page, paragraph, scrolling } from '../../src/reports/page/page.ts';
import { titleOf } from './cells.ts';
import { labNames, labPage, lessonNames, textOf } from './course.ts';
import { navigation, navigationCss } from './navigation.ts';

/** The question that introduces each lesson on the home page, by lesson number. */
const questions: Readonly<Record<string, string>> = {
  '01': 'Two machines and a network that loses messages: what can they still be sure of?',
  '02': 'Three databases have voted to commit, and the coordinator crashes. Who may proceed?',
  '03': 'One more round, and nobody waits for a crashed coordinator. What does it cost?',
  '04': 'Two proposers want different values. How do all agree on one?',
  '05': 'Who leads, and which log entries can never be lost?',
  '06': 'A thousand test runs pass. What do they prove about safety and liveness?',
  '07': 'Steps branch, run in parallel and are compensated. Which paths has nobody thought of?',
  '08': 'The orchestrator crashes halfway through an order. What is left behind?',
  '09': 'A call gets no response. Should you retry, fall back or fail over?',
  '10': 'A service is down. When does anybody notice?',
  '11': 'You know only the requests and responses of the clients. Was the store correct?',
  '12': 'How do you get from an idea to a checked system?',
};

const parts: readonly (readonly [title: string, first: number, last: number])[] = [
  ['Coordination', 1, 6],
  ['Orchestration', 7, 11],
  ['Your own system', 12, 99],
];

const style = `${navigationCss}
.cards{list-style:none;margin:1rem 0;padding:0;max-width:none;display:grid;grid-template-columns:repeat(auto-fill,minmax(min(17rem,100%),1fr));gap:1rem}
.cards a{display:block;height:100%;padding:.9rem 1.1rem;border:1px solid var(--cp-line);border-radius:8px;color:var(--cp-ink);text-decoration:none}
.cards a:hover,.cards a:focus-visible{border-color:var(--cp-blue)}
.cards strong{display:block;margin-bottom:.3rem;color:var(--cp-blue)}
pre{overflow-x:auto;max-width:60rem;padding:.8rem 1rem;background:var(--cp-band);border-radius:6px;font:.86rem/1.5 ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace}
pre.source{max-width:none}h1.path{font-size:1.2rem;max-width:none}
.hero svg{display:block;max-width:100%;height:auto}`;

/** A page with the site's navigation. `toRoot` is the relative path to the root of the site. */
export function plainPage(title: string, body: string, toRoot = ''): string {
  const head = `<link rel="icon" href="data:,">\n<style>${style}</style>\n</head>`;
  return page(title, navigation(toRoot) + body).replace('</head>', () => head);
}

const link = (href: string, text: string): string => element('a', { href }, escapeHtml(text));
const listing = (text: string): string => element('pre', { tabindex: 0 }, escapeHtml(text.trim()));

const card = (href: string, title: string, text: string): string =>
  element(
    'li',
    {},
    element('a', { href }, `<strong>${escapeHtml(title)}</strong>${escapeHtml(text)}`),
  );

function lessonCards(): string {
  const sections = parts.map(([title, first, last]) => {
    const cards = lessonNames().flatMap((name) => {
      const number = Number.parseInt(name, 10);
      if (number < first || number > last) return [];
      const question = questions[name.slice(0, 2)];
      if (question === undefined) throw new Error(`landing.ts has no question for lesson ${name}`);
      return [
        card(`${name}.html`, `${number}. ${titleOf(textOf(`notebooks/${name}.md`))}`, question),
      ];
    });
    return `<h3>${escapeHtml(title)}</h3>${element('ul', { class: 'cards lessons' }, cards.join(''))}`;
  });
  return sections.join('');
}

function labCards(): string {
  const cards = labNames().map((lab) => {
    const [name = '', subject = ''] = titleOf(textOf(`labs/${lab}/README.md`)).split(': ');
    return card(`${labPage(lab)}.html`, name, subject.charAt(0).toUpperCase() + subject.slice(1));
  });
  return element('ul', { class: 'cards' }, cards.join(''));
}

export function landingPage(): string {
  return plainPage(
    'Counterpoint: a course in orchestration and coordination',
    [
      '<h1>What happens to your orders if this service crashes right here?</h1>',
      '<div class="pair hero"><div>',
      paragraph(
        'Counterpoint is a deterministic simulator and model checker for people who build or teach distributed systems. You describe a system as state machines in TypeScript. It runs them with message loss, crashes and slow disks, or explores every interleaving and shows a shortest counterexample.',
        'lead',
      ),
      paragraph(
        'In the diagram, a coordinator decides to commit and crashes before it sends the decision. Three databases block, holding their locks. Time runs downwards.',
      ),
      paragraph(
        `Start with ${link(`${lessonNames()[0]}.html`, 'the first lesson')}, or edit a system in the ${link('playground.html', 'playground')}. Everything runs in your browser, without a network.`,
      ),
      '</div>',
      scrolling(textOf('docs/pictures/blocked.svg'), 'A crash in the middle of a transaction'),
      '</div>',
      '<h2 id="lessons">Lessons</h2>',
      paragraph(
        'Each lesson starts with a question. You predict the answer, then test it in the simulator and the model checker.',
      ),
      lessonCards(),
      '<h2 id="labs">Labs</h2>',
      paragraph(
        `Write the rules of a protocol, and let the model checker grade them. There are ${link('labs.html', 'notes for teachers')}.`,
      ),
      labCards(),
      '<h2 id="own">Your own system</h2>',
      paragraph(
        `A shop sends a charge request to a bank and retries after a timeout. This is the whole system; you can ${link('playground.html', 'edit it in the playground')}:`,
      ),
      listing(textOf('docs/examples/first.ts')),
      paragraph('The model checker finds that the customer can pay twice:'),
      // The file has the output of several commands; take the first.
      listing(textOf('docs/examples/first.txt').split('\n$ ')[0] ?? ''),
      paragraph(
        `${code('npx counterpoint init')} writes a small system and its test. The ${link('manual/index.html', 'manual')} continues from there.`,
      ),
      paragraph(link('assets/licenses.txt', 'Licences of the bundled libraries'), 'note'),
    ].join('\n'),
  );
}

/** The placeholder for the report page. The `site` command replaces it if the user supplies a report. */
export function missingReportPage(): string {
  return plainPage(
    'The report',
    [
      '<h1>The report</h1>',
      paragraph(
        'The report compares commit protocols, elections, retries and orchestrators, with the command and the data behind each number. It is computed on your machine, and this copy of the site does not include one. To add it:',
      ),
      listing('npx counterpoint compare --out report\nnpx counterpoint site --report report'),
      paragraph(`The manual describes ${link('manual/docs/report.html', 'its pages')}.`),
    ].join('\n'),
  );
}
