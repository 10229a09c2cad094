/** An editor for one module: a system to run, check or fuzz, or the rules of a lab to grade. */

import type { RunFile } from 'counterpoint';
import { mountCluster } from '../../src/explorer/browser/cluster/index.ts';
import { linkOf } from '../../src/reports/page/run-link.ts';
import { codeArea } from './code-area.ts';
import { button, create } from './dom.ts';
import { loadDraft, saveDraft } from './draft.ts';
import type { Example, Job, Problem, Report, Settings } from './protocol.ts';
import { reportView } from './report-view.ts';
import { editorWorker, JobError, type WorkerClient } from './worker-client.ts';

const defaultSettings: Settings = { set: '', scope: '', scenario: '', seed: '1' };

const fields = [
  ['set', 'Parameters', 'name=value …'],
  ['scope', 'Scope of Check', 'crashes=1 …'],
  ['scenario', 'Scenario for Run and Fuzz', 'the first'],
  ['seed', 'Seed', ''],
] as const;

export interface Editor {
  readonly element: HTMLElement;
  /** Terminates the editor's worker. */
  dispose(): void;
}

/** `link` is an encoded run, which is replayed at once. */
export function createEditor(example: Example, link?: string): Editor {
  const { file, lab, actions: offered = ['check', 'run', 'fuzz'] } = example;
  const draft = loadDraft(file);
  const initialSettings = { ...defaultSettings, ...example.settings };
  const settings = { ...initialSettings, ...draft.settings };
  const status = create('p', { className: 'editor-status', role: 'status' });
  const results = create('div', { className: 'editor-results' });
  const footer = create('p', { className: 'editor-note' });
  let worker: WorkerClient | undefined;

  const code = codeArea({
    file,
    text: draft.source ?? example.source,
    onChange: () => handleChange(),
    onSubmit: () => (lab === undefined ? analyse(offered[0] ?? 'check') : grade(lab)),
  });

  function handleChange(): void {
    const source = code.text();
    const isSaved = saveDraft(
      file,
      source === example.source ? { settings } : { source, settings },
    );
    if (!isSaved)
      footer.textContent = 'This browser does not save your edits: download the file to keep them.';
    // Mark the previous verdict as stale, since it does not apply to the edited code.
    element.classList.toggle('is-stale', status.textContent !== '');
  }

  function show(className: string, text: string, isRunning = false): void {
    status.className = `editor-status ${className}`;
    status.textContent = text;
    stop.disabled = !isRunning;
  }

  function showProblem(problem: Problem): string {
    code.mark(problem);
    return problem.line === undefined
      ? problem.message
      : `Line ${problem.line}: ${problem.message}`;
  }

  /** Each job gets a new worker, so that no state of earlier code remains. */
  async function start(job: Job): Promise<void> {
    clear();
    const jobWorker = editorWorker();
    worker = jobWorker;
    show('', 'Running …', true);
    try {
      const report = await jobWorker.request<Report>({ kind: 'job', job }, (text) =>
        show('', text, true),
      );
      show(report.verdict, report.summary);
      if (report.problem?.line !== undefined)
        results.append(create('p', { className: 'editor-error' }, showProblem(report.problem)));
      // A lab's runs use the grader's systems, so they cannot be opened in the playground.
      const linkTo = lab === undefined ? (run: RunFile) => runUrl(file, run) : undefined;
      const view = (finding: number, title: string) =>
        mountCluster((request) => jobWorker.request({ kind: 'cluster', finding, request }), {
          title,
          linkTo,
        });
      results.append(...reportView(report, { view, linkTo }));
    } catch (error) {
      if (!(error instanceof JobError)) throw error;
      show('editor-error', showProblem(error.problem));
    }
  }

  function clear(): void {
    results.replaceChildren();
    worker?.stop();
    code.mark(undefined);
    element.classList.remove('is-stale');
    show('', '');
  }

  const analyse = (action: 'run' | 'check' | 'fuzz'): void =>
    void start({ action, source: code.text(), file, settings });
  const grade = (name: string): void =>
    void start({ action: 'grade', source: code.text(), file, lab: name });

  const stop = button('Stop', () => {
    clear();
    show('unknown', 'Stopped: no verdict');
  });
  stop.disabled = true;

  const inputs = fields.map(([name, label, placeholder]) => {
    const input = create('input', {
      type: 'text',
      value: settings[name],
      placeholder,
      spellcheck: false,
      autocapitalize: 'off',
    });
    input.oninput = () => {
      settings[name] = input.value.trim();
      handleChange();
    };
    return { name, input, label: create('label', {}, label, input) };
  });

  function reset(): void {
    Object.assign(settings, initialSettings);
    for (const { name, input } of inputs) input.value = settings[name];
    code.replace(example.source);
    clear();
  }

  const actions =
    lab === undefined
      ? offered.map((action) =>
          button({ check: 'Check', run: 'Run', fuzz: 'Fuzz' }[action], () => analyse(action)),
        )
      : [button('Grade', () => grade(lab))];
  const command = lab === undefined ? `check ${file}` : `lab ${Number.parseInt(lab, 10)} ${file}`;
  footer.append(
    `Ctrl+Enter or ⌘+Enter ${lab === undefined ? 'checks' : 'grades'}. Edits stay in this browser. After a download: `,
    create('code', {}, `npx counterpoint ${command}`),
  );
  const element = create(
    'div',
    { className: 'editor', role: 'group', ariaLabel: `Editor: ${file}` },
    create(
      'div',
      { className: 'editor-bar' },
      create('code', {}, file),
      button('Download', () => download(file, code.text())),
      button('Reset', reset),
    ),
    code.element,
    lab === undefined
      ? create('div', { className: 'editor-fields' }, ...inputs.map(({ label }) => label))
      : '',
    create('div', { className: 'editor-actions' }, ...actions, stop),
    status,
    results,
    footer,
  );
  if (link !== undefined) void start({ action: 'replay', source: code.text(), file, link });
  return { element, dispose: clear };
}

/** The playground's URL for a run of an example. It holds no code. */
async function runUrl(example: string, run: RunFile): Promise<string> {
  const hash = new URLSearchParams({ example, run: await linkOf(run) });
  return new URL(`playground.html#${hash}`, location.href).href;
}

function download(file: string, text: string): void {
  const href = `data:text/plain;charset=utf-8,${encodeURIComponent(text)}`;
  create('a', { href, download: file }).click();
}
