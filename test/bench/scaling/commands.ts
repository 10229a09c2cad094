/** `npm run bench -- commands [TARBALL] [WORD...]`: each command on an ordinary input and on one ten times as large. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { alertRules, bpmnTags, historyEvents, pipeline, times } from './inputs.ts';
import { type Cost, measure, parseArguments, withProject } from './project.ts';
import { factor, printRow, selected } from './table.ts';

interface Command {
  /** The ordinary size, and what it counts. */
  readonly size: readonly [number, string];
  /** Prepares the input in the project, and returns the arguments. */
  readonly line: (size: number, folder: string) => string;
  readonly exitCode?: number;
}

export function commands(args: readonly string[]): void {
  const { tarball, words } = parseArguments(args);
  const chosen = selected(rows, words);
  withProject(tarball, (folder) => {
    printRow('command', ['size 1, CPU s', 'ordinary', 'ten times', 'CPU growth', 'MB growth']);
    for (const [label, { size, line, exitCode }] of chosen) {
      const costAt = (count: number) => measure(folder, line(count, folder), exitCode);
      const [least, ordinary, large] = [costAt(1), costAt(size[0]), costAt(factor * size[0])];
      // The start of a command would hide the growth of its work. A difference below `noise` cannot be measured.
      const growthOf = (field: keyof Cost, noise: number): number =>
        (large[field] - least[field]) / Math.max(ordinary[field] - least[field], noise);
      const growths = [growthOf('cpuSeconds', 0.2), growthOf('peakMb', 20)];
      const cells = [least, ordinary, large].map(
        ({ cpuSeconds, peakMb }) => `${cpuSeconds.toFixed(1)} s ${peakMb.toFixed(0)} MB`,
      );
      printRow(
        `${label}, ${size.join(' ')}`,
        [...cells, ...growths.map((growth) => growth.toFixed(1))],
        ...growths,
      );
    }
  });
}

function file(folder: string, name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return name;
}

const runLine = (visitors: number): string => `run turnstile.ts --set visitors=${visitors}`;

function runFile(visitors: number, folder: string): string {
  measure(folder, `${runLine(visitors)} --trace run.jsonl`);
  return 'run.jsonl';
}

const rows: Readonly<Record<string, Command>> = {
  check: {
    size: [800, 'tickets'],
    line: (size) => `check tickets.ts --set tickets=${size} --workers 1`,
  },
  fuzz: { size: [20, 'runs'], line: (size) => `fuzz turnstile.ts --runs ${size} --workers 1` },
  run: { size: [200, 'requests'], line: runLine },
  'run --story': { size: [100, 'requests'], line: (size) => `${runLine(size)} --story` },
  replay: { size: [100, 'requests'], line: (size, folder) => `replay ${runFile(size, folder)}` },
  'explore --out': {
    size: [40, 'requests'],
    line: (size, folder) => `explore ${runFile(size, folder)} --out run.html`,
  },
  compare: {
    size: [100, 'requests'],
    line: (size) => `compare deployment kv-raft --quick --requests ${size} --workers 1`,
    // Its check uses up the budget of --quick.
    exitCode: 3,
  },
  sweep: {
    size: [10, 'more settings'],
    line: (size) =>
      `compare turnstile.ts --set timeoutMs=${times(size + 1, (index) => 100 + index)} --runs 5 --workers 1`,
  },
  history: {
    size: [10_000, 'operations'],
    line: (size, folder) =>
      `history ${file(folder, 'history.json', JSON.stringify(historyEvents(size)))} --model kv`,
  },
  'workflow, JSON': {
    size: [300, 'tasks'],
    line: (size, folder) =>
      `workflow ${file(folder, 'pipeline.json', JSON.stringify(pipeline(size), null, 2))} --fail-on never`,
  },
  'workflow --sarif, YAML': {
    size: [300, 'tasks'],
    line: (size, folder) =>
      `workflow ${file(folder, 'pipeline.yaml', stringify(pipeline(size)))} --fail-on never --sarif findings.sarif`,
  },
  'workflow, BPMN': {
    size: [1000, 'tasks'],
    line: (size, folder) =>
      `workflow ${file(folder, 'pipeline.bpmn', bpmnTags(size).join('\n'))} --fail-on never`,
  },
  alerts: {
    size: [20, 'rules'],
    line: (size, folder) =>
      `alerts ${file(folder, 'rules.yml', stringify(alertRules(size)))} --runs 1`,
  },
  site: {
    size: [50, 'report pages'],
    line(size, folder) {
      const report = `report-${size}`;
      mkdirSync(join(folder, report));
      const page = `<!doctype html><html><head></head><body>${'<p>A finding.</p>\n'.repeat(5000)}</body></html>`;
      for (const name of ['index', ...times(size - 1, String)])
        file(folder, `${report}/${name}.html`, page);
      file(folder, `${report}/data.json`, '{}');
      return `site --out site-${size} --report ${report}`;
    },
  },
};
