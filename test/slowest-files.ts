/** A Vitest reporter that ends a run with its slowest test files. With UPDATE_DURATIONS=1, it stores their times. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { Reporter } from 'vitest/node';

const shownFiles = 20;
const durationsFile = new URL('durations.json', import.meta.url);

/** The order of shorter files does not matter. */
const minStoredSeconds = 3;

export const keyOf = (moduleId: string): string => relative('.', moduleId).replaceAll('\\', '/');

export const storedSeconds = (): Readonly<Record<string, number>> =>
  JSON.parse(readFileSync(durationsFile, 'utf8'));

export const slowestFiles: Reporter = {
  onTestRunEnd(modules) {
    const times = modules.map((module) => {
      const { collectDuration, duration } = module.diagnostic();
      return [keyOf(module.moduleId), Math.round((collectDuration + duration) / 1000)] as const;
    });
    const rows = times
      .sort(([, a], [, b]) => b - a)
      .slice(0, shownFiles)
      .map(([file, seconds]) => `${String(seconds).padStart(6)} s  ${file}`);
    console.log(['', 'Slowest test files:', ...rows].join('\n'));
    if (process.env.UPDATE_DURATIONS === '1') store(Object.fromEntries(times));
  },
};

function store(measured: Readonly<Record<string, number>>): void {
  const entries = Object.entries({ ...storedSeconds(), ...measured })
    .filter(([file, seconds]) => seconds >= minStoredSeconds && existsSync(file))
    .sort();
  writeFileSync(durationsFile, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}
