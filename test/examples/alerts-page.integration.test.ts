// docs/alerts.md: its commands print what the page quotes.
import { expect, test } from 'vitest';
import { runCommand } from '../cli/terminal.ts';
import { deepSampled } from '../sizes.ts';
import { blocksOf, commandsOf } from './pages.ts';

const page = 'docs/alerts.md';

test.each(
  deepSampled(
    [
      ['the example fires', '--runs 1', 'says'],
      ['acting on an alert changes the rest', '--act', 'acting'],
    ],
    2,
  ),
)('%s as the page says', async (_, option, name) => {
  const { code, printed } = await runCommand(
    (commandsOf(page).find((command) => command.includes(option)) ?? '').split(' '),
  );
  const [text = ''] = blocksOf(page, name);
  expect(code).toBe(0);
  for (const line of text.trimEnd().split('\n')) expect(printed).toContain(`${line}\n`);
});
