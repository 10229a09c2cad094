/** Asserts that every rendering of a design's counterexample shows the same calls, and nothing of the engine. */
import { expect } from 'vitest';
import { counterpoint } from '../cli/terminal.ts';

/** Addresses of processes, keys of calls, and the operations and state that a database hides from its users. */
export const internals =
  /\w\/(?:desk|main|work|step|timer|request|policy-step)\b|orchestrator\d*\/|\w:\d+\.\d+:\d|\w:\d+:\d|\.(?:statement|resume|execute)\(|openTransactions|keepalive/;

/** The rows of a printed trace, each on one line. */
function rowsIn(output: string): readonly string[] {
  const trace = /\(\d+ steps?\):\n(.*?)\n\n/s.exec(output)?.[1] ?? '';
  return trace.split(/\n(?= *\d+\. )/).map((row) => row.trim().replaceAll(/\s+/g, ' '));
}

/** `lane: call`, for each row in which a call reaches its callee. */
function callsInRows(rows: readonly string[]): readonly string[] {
  const arrival =
    /^\d+\. (?:\[at .*?\] )?(\S+): (?:the late request )?([\w.]+\(.*?\)(?: in transaction \d+)?)(?:,| arrives| is deduplicated| succeeds| returns| fails| must wait| starts as)/;
  const handlers = rows.flatMap((row) => / starts as (\w+)#/.exec(row)?.[1] ?? []);
  return rows.flatMap((row) => {
    const [, lane, call = ''] = arrival.exec(row) ?? [];
    const isResponse = handlers.includes(call.split('(')[0] ?? '') && !row.includes(' starts as ');
    return lane === undefined || isResponse ? [] : `${lane}: ${call}`;
  });
}

/** `lane: call`, for each solid arrow. */
function callsInDiagram(diagram: string): readonly string[] {
  const text = diagram.replaceAll(/#(\d+);/g, (_, code) => String.fromCharCode(Number(code)));
  const lanes = new Map(
    Array.from(text.matchAll(/participant (\w+) as (.*)/g), ([, id, name]) => [id, name]),
  );
  return Array.from(
    text.matchAll(/(n\d+)->>n\d+: (?:\[at .*?\] )?(.*?)(?: \((?:late|\d+ times)\))*$/gm),
    ([, id, call]) => `${lanes.get(id)}: ${call}`,
  );
}

/** Runs `check` with these arguments, and replays the file that it writes. Returns the calls and their diagram. */
export async function expectSameCalls(checkArguments: readonly string[], runFile: string) {
  const checked = await counterpoint(['check', ...checkArguments, '--trace', runFile]);
  expect(checked).toMatchObject({ code: 1 });
  const replayed = await counterpoint(['replay', runFile]);
  const { out: diagram } = await counterpoint(['replay', runFile, '--export', 'mermaid']);
  const rows = rowsIn(checked.out);
  const calls = callsInRows(rows);
  expect(calls).not.toEqual([]);
  expect(rowsIn(replayed.out)).toEqual(rows);
  expect(callsInDiagram(diagram)).toEqual(calls);
  for (const text of [checked.out, replayed.out, diagram]) expect(text).not.toMatch(internals);
  return { rows, calls, diagram };
}
