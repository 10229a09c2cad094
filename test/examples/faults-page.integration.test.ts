// docs/faults.md: its tables match the fault catalogue and the presets, and its example schedule is a valid fault file.
import { catalogue, presets, run, type Schedule, swarm } from 'counterpoint';
import { twoPhaseCommit } from 'counterpoint/protocols';
import { expect, test } from 'vitest';
import { counterpoint } from '../cli/terminal.ts';
import { expectGenerated, markdownTable } from './generated.ts';
import { blocksOf, commandsOf, runProgram } from './pages.ts';

const page = 'docs/faults.md';

test('every fault has a row: meaning, decisions, and which other tools have it', () => {
  const faults = Object.entries(catalogue).map(([name, entry]) => ({
    ...entry,
    name: `\`${name}\``,
  }));
  const meanings = faults.map(({ name, meaning }) => [name, meaning]);
  expectGenerated(page, 'faults', markdownTable(['fault', 'what happens'], meanings));
  const mappings = faults.map(({ name, mapsTo, alsoIn }) => [name, mapsTo, alsoIn]);
  expectGenerated(
    'src/simulator/faults/README.md',
    'decisions',
    markdownTable(['fault', 'decisions', 'also in'], mappings),
  );
});

test('every field of every fault is in a row, with the faults that have it', () => {
  const faultNames = Object.keys(catalogue);
  const owners = new Map<string, string[]>();
  for (const [name, { fields }] of Object.entries(catalogue))
    for (const [key, { meaning, words }] of Object.entries(fields)) {
      const allowedValues =
        words === undefined ? '' : ` (${words.map((word) => `\`${word}\``).join(', ')})`;
      const row = `\`${key}\`|${meaning}${allowedValues}`;
      owners.set(row, [...(owners.get(row) ?? []), name]);
    }
  const formatNames = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(', ');
  const rows = [...owners].map(([row, faults]) => {
    const [key = '', meaning = ''] = row.split('|');
    const others = faultNames.filter((name) => !faults.includes(name));
    return [
      key,
      faults.length > 10 ? `all but ${formatNames(others)}` : formatNames(faults),
      meaning,
    ];
  });
  expectGenerated(page, 'fields', markdownTable(['field', 'of', 'meaning'], rows));
});

test('the page names every preset, and `list presets` describes it', async () => {
  const presetEntries = Object.entries(presets);
  const names = presetEntries.map(
    ([name, { isBeyond }]) => `\`${name}\`${isBeyond === true ? ' (beyond)' : ''}`,
  );
  expectGenerated(page, 'presets', names.join(', '));
  const listed = (await counterpoint(['list', 'presets'])).out.replace(/\s+/g, ' ');
  for (const [name, { description }] of presetEntries)
    expect(listed).toContain(`${name} ${description}`);
});

test('its schedule runs, and the run recovers', () => {
  const [text = ''] = blocksOf(page, 'faults.json');
  const faults: Schedule = JSON.parse(text);
  expect(run(twoPhaseCommit, { seed: 1, faults }).outcome).toBe('recovered');
});

test('two-phase commit is blocked as often under swarms as the page says', async () => {
  const [line = ''] = commandsOf(page).filter((command) => command.includes('--faults swarm'));
  const { code, printed } = await runProgram(line.split(' '));
  expect(code).toBe(0);
  expect(printed).toContain(blocksOf(page, 'says')[0]);
});

test('two-phase commit is blocked only where a swarm heals some of its nodes', () => {
  const blocked = Array.from({ length: 300 }, (_, seed) => swarm(twoPhaseCommit, seed)).filter(
    (profile, seed) => run(twoPhaseCommit, { seed, ...profile }).outcome === 'blocked',
  );
  expect(blocked.length).toBeGreaterThan(0);
  for (const { faults } of blocked)
    expect(faults.at(-1)).toMatchObject({ fault: 'heal', nodes: expect.anything() });
});
