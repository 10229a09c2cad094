// docs/workflows.md: its commands print what the page quotes.
import { expect, test } from 'vitest';
import { blocksOf, commandsOf, runProgram } from './pages.ts';

const page = 'docs/workflows.md';

test('the example has the findings that the page shows, and can be executed', async () => {
  const commands = commandsOf(page);
  const [checkCommand = ''] = commands;
  const runCommand = commands.find((command) => command.includes(' --mocks ')) ?? '';
  const [text = ''] = blocksOf(page, 'says');
  const { code, printed } = await runProgram(checkCommand.split(' '));
  expect(code).toBe(1);
  expect(printed).toContain(text);
  expect((await runProgram(runCommand.split(' '))).code).toBe(0);
});
