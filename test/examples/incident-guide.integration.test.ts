// docs/replay-an-incident.md: its commands print what the page shows, and its recipes have their incidents.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AnySystem, run } from 'counterpoint';
import { afterAll, expect, test } from 'vitest';
import { system as coldCache } from '../../docs/examples/incident/cold-cache.ts';
import { system as pool } from '../../docs/examples/incident/connection-pool.ts';
import { runCommand } from '../cli/terminal.ts';
import { blocksOf, commandsOf, createUserFolder, root } from './pages.ts';
import '../../docs/examples/incident/storm.test.ts';

const page = 'docs/replay-an-incident.md';
const folder = createUserFolder();
afterAll(() => folder.remove());
const plain = (text: string) => text.replace(/\s+/g, ' ').trim();

test('the excerpts are in the programs', () => {
  const examples = join(root, 'docs/examples/incident');
  const programs = readdirSync(examples).map((name) => readFileSync(join(examples, name), 'utf8'));
  for (const part of blocksOf(page, 'part')) expect(plain(programs.join())).toContain(plain(part));
});

test('the commands print what the page shows, and the dashboard has the same incident', async () => {
  const dashboard = join(folder.path, 'storm.html');
  const [single = [], sweep = []] = commandsOf(page).map((line) => line.split(' '));
  const commands = [single.with(-1, dashboard), [...sweep, '--out', folder.path, '--workers', '1']];
  for (const [at, command] of commands.entries())
    expect(plain((await runCommand(command)).printed)).toContain(
      plain(blocksOf(page, 'says')[at] as string),
    );
  expect(plain(readFileSync(dashboard, 'utf8'))).toMatch(/failing from 5.1\d? s, no recovery seen/);
});

test.each<AnySystem>([coldCache, pool])('$name fails for seconds, and recovers', (system) => {
  const { incidents = [] } = run(system, { seed: 1 }).metrics;
  expect(Math.max(...incidents.map((one) => (one.recoveredMs ?? 0) - one.fromMs))).toBeGreaterThan(
    3000,
  );
});
