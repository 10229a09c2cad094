/** An editor for one module: a system to run, check or fuzz, or the rules of a lab to grade. */

import type { RunFile } from 'counterpoint';
import { mountCluster } from '../../src/explorer/browser/cluster/index.ts';
import { fragmentOf } from '../../src/reports/page/run-link.ts';
import { chartPane, describeProblem } from './chart-pane.ts';
import { codeArea } from './code-area.ts';
import { libraryCompletion } from './completion.ts';
import { button, create } from './dom.ts';
import { type Draft, loadDraft, type Place, saveDraft, watchDraft } from './draft.ts';
import { createOutliner } from './outliner.ts';
import type { Action, Example, Job, Report, Settings } from './protocol.ts';
import { reportView } from './report-view.ts';
import { settingsForm } from './settings-form.ts';
import { editorWorker, JobError, type WorkerClient } from './worker-client.ts';

const actionNames = { check: 'Check', run: 'Run', fuzz: 'Fuzz' } as const;
/** The pause in typing after which the code is outlined again. */
const outlineDelayMs = 600;
/** The time that one call of a lab's rule gets, as in the command. */
const callLimitMs = 10_000;

export interface Editor {
  readonly element: HTMLElement;
  /** Terminates the editor's workers. */
  dispose(): void;
}

interface EditorOptions {
  /** An encoded run, which is replayed at once. */
  readonly link?: string | undefined;
  /** The step at which the linked run opens. */
  readonly step?: number | undefined;
  /** Draws the statechart at once. Otherwise nothing is run or loaded until the reader asks for it. */
  readonly showsChart?: boolean;
  /** Whose draft is edited. */
  readonly place?: Place;
}

export function createEditor(
  example: Example,
  { link, step, showsChart = false, place = 'lesson' }: EditorOptions = {},
): Editor {
  const { file, lab, actions = ['check', 'run', 'fuzz'] } = example;
  const draft = loadDraft(file, place);
  const status = create('p', { className: 'editor-status', role: 'status' });
  const results = create('div', { className: 'editor-results' });
  const footer = create('p', { className: 'editor-note editor-footer' });
  const command = create('code');
  const settings = settingsForm(example, draft, () => handleChange());
  const outliner = createOutliner(() => ({ source: code.text(), set: settings.values().set }));
  const chart = chartPane(outliner);
  let worker: WorkerClient | undefined;
  let outlineTimer: ReturnType<typeof setTimeout> | undefined;
  let callTimer: ReturnType<typeof setTimeout> | undefined;
  let isFollowing = false;
  const disposal = new AbortController();
  watchDraft(file, place, follow, disposal.signal);

  const code = codeArea({
    file,
    text: draft.source ?? example.source,
    onChange: () => handleChange(),
    onSubmit: () => submit(actions[0] ?? 'check'),
    complete: libraryCompletion(outliner),
  });

  function handleChange(): void {
    const source = code.text();
    settings.follow(source);
    const changes = { settings: settings.values(), ...(source !== example.source && { source }) };
    command.textContent = commandFor(example, changes.settings);
    if (!isFollowing && !saveDraft(file, place, changes))
      footer.textContent = 'This browser does not save your edits: download the file to keep them.';
    // Mark the previous verdict as stale, since it does not apply to the edited code.
    element.classList.toggle('is-stale', status.textContent !== '');
    clearTimeout(outlineTimer);
    if (!chart.element.hidden) outlineTimer = setTimeout(() => void chart.draw(), outlineDelayMs);
  }

  /** Takes over the edit of another tab. Saving it again could overwrite what has been typed there since. */
  function follow({ source = example.source, settings: saved }: Draft): void {
    isFollowing = true;
    if (source !== code.text()) code.replace(source);
    if (saved !== undefined && JSON.stringify(saved) !== JSON.stringify(settings.values()))
      settings.reset(saved);
    isFollowing = false;
  }

  /** The grader reports while it calls the rules, so a silence means that one of the calls does not return. */
  function watchCalls(): void {
    clearTimeout(callTimer);
    callTimer = setTimeout(() => {
      clear();
      show(
        'editor-error',
        `No points: the code takes longer than ${callLimitMs / 1000} s for one call; look for an infinite loop`,
      );
    }, callLimitMs);
  }

  function show(className: string, text: string, isRunning = false): void {
    status.className = `editor-status ${className}`;
    status.textContent = text;
    stop.disabled = !isRunning;
  }

  const panes = [
    { content: results, tab: button('Result', () => showPane(results)) },
    { content: chart.element, tab: button('Statechart', () => showPane(chart.element)) },
  ];

  function showPane(shown: HTMLElement): void {
    for (const { content, tab } of panes) {
      content.hidden = content !== shown;
      tab.ariaPressed = String(content === shown);
    }
    if (shown === chart.element) void chart.draw();
  }

  /** Each job gets a new worker, so that no state of earlier code remains. */
  async function start(job: Job): Promise<void> {
    clear();
    showPane(results);
    const jobWorker = editorWorker();
    worker = jobWorker;
    show('', 'Running …', true);
    try {
      const report = await jobWorker.request<Report>({ kind: 'job', job }, (text) => {
        show('', text, true);
        if (job.action === 'grade') watchCalls();
      });
      show(report.verdict, report.summary);
      code.mark(report.problem);
      if (report.problem?.line !== undefined)
        results.append(create('p', { className: 'editor-error' }, describeProblem(report.problem)));
      // A lab's runs use the grader's systems, so they cannot be opened in the playground.
      const linkTo =
        lab === undefined ? (run: RunFile, at?: number) => runUrl(file, place, run, at) : undefined;
      const view = (finding: number, title: string) => {
        const cluster = mountCluster(
          (request) => jobWorker.request({ kind: 'cluster', finding, request }),
          { title, linkTo },
        );
        if (job.action === 'replay' && step !== undefined) void cluster.goTo(step);
        return cluster;
      };
      results.append(...reportView(report, { view, linkTo, code: job }));
    } catch (error) {
      if (!(error instanceof JobError)) throw error;
      code.mark(error.problem);
      show('editor-error', describeProblem(error.problem));
    } finally {
      clearTimeout(callTimer);
    }
  }

  function clear(): void {
    results.replaceChildren();
    worker?.stop();
    clearTimeout(callTimer);
    code.mark(undefined);
    element.classList.remove('is-stale');
    show('', '');
  }

  function submit(action: Action): void {
    const module = { source: code.text(), file };
    void start(
      lab === undefined
        ? { ...module, action, settings: settings.values() }
        : { ...module, action: 'grade', lab },
    );
  }

  const stop = button('Stop', () => {
    clear();
    show('unknown', 'Stopped: no verdict');
  });
  stop.disabled = true;

  function reset(): void {
    code.replace(example.source);
    settings.reset();
    clear();
  }

  const buttons =
    lab === undefined
      ? actions.map((action) => button(actionNames[action], () => submit(action)))
      : [button('Grade', () => submit('check'))];
  buttons[0]?.classList.add('primary');
  footer.append(
    `Ctrl+Enter or ⌘+Enter presses ${buttons[0]?.textContent}. Edits stay in this browser. After a download: `,
    command,
  );
  command.textContent = commandFor(example, settings.values());
  results.dataset.hint = `Press ${buttons[0]?.textContent} to see the result here.`;
  const element = create(
    'div',
    { className: 'editor', role: 'group', ariaLabel: `Editor: ${file}` },
    create(
      'div',
      { className: 'editor-grid' },
      create(
        'div',
        { className: 'editor-bar' },
        create('code', {}, file),
        button('Download', () => download(file, code.text())),
        button('Reset', reset),
      ),
      code.element,
      lab === undefined ? settings.element : '',
      create(
        'div',
        { className: 'editor-actions' },
        ...buttons,
        stop,
        lab === undefined
          ? create('span', { className: 'editor-tabs' }, ...panes.map(({ tab }) => tab))
          : '',
      ),
      create(
        'div',
        { className: 'editor-output', role: 'group', ariaLabel: 'Output', tabIndex: 0 },
        status,
        results,
        chart.element,
      ),
    ),
    footer,
  );
  showPane(showsChart && link === undefined ? chart.element : results);
  if (link !== undefined) void start({ action: 'replay', source: code.text(), file, link });
  return {
    element,
    dispose() {
      clear();
      clearTimeout(outlineTimer);
      outliner.stop();
      disposal.abort();
    },
  };
}

/** The command that does what the first button does. */
function commandFor(
  { file, lab, actions: [action] = ['check'] }: Example,
  settings: Settings,
): string {
  if (lab !== undefined) return `npx counterpoint lab ${Number.parseInt(lab, 10)} ${file}`;
  const names =
    action === 'check' ? (['set', 'scope'] as const) : (['set', 'scenario', 'seed'] as const);
  const options = names.map((name) => settings[name] && ` --${name} ${settings[name]}`);
  return `npx counterpoint ${action} ${file}${options.join('')}`;
}

/** The playground's URL for a run of an example. It holds no code. */
async function runUrl(example: string, place: Place, run: RunFile, step?: number): Promise<string> {
  const hash = new URLSearchParams(
    `example=${encodeURIComponent(example)}&${await fragmentOf(run, step)}`,
  );
  if (place === 'lesson') hash.set('draft', place);
  return new URL(`playground.html#${hash}`, location.href).href;
}

function download(file: string, text: string): void {
  const href = `data:text/plain;charset=utf-8,${encodeURIComponent(text)}`;
  create('a', { href, download: file }).click();
}
