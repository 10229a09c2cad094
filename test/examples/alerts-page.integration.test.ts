// docs/alerts.md: its commands say what the page quotes.
import { expect, test } from 'vitest';
import { blocksOf, commandsOf, started } from './pages.ts';

const page = 'docs/alerts.md';

test.each([
  ['the example fires', 0, 'says'],
  ['acting on an alert changes the rest', 1, 'acting'],
])('%s as the page says', async (_, place, name) => {
  const { code, printed } = await started((commandsOf(page)[place] ?? '').split(' '));
  const [says = ''] = blocksOf(page, name);
  expect(code).toBe(0);
  for (const line of says.trimEnd().split('\n')) expect(printed).toContain(`${line}\n`);
});
