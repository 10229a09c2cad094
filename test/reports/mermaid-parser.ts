/** Reads diagrams with Mermaid's own parser. That needs the globals of a browser, so it runs in a process of its own. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { mermaidPackage } from '../prerequisites.ts';

export interface ParsedDiagram {
  /** Such as `sequence` or `flowchart-v2`. */
  readonly type: string;
  /** For a sequence diagram: the names of its participants, and its arrows and notes with the text that a reader sees. */
  readonly participants: readonly string[];
  readonly messages: readonly {
    readonly from?: string;
    readonly to?: string;
    readonly isNote: boolean;
    readonly lines: readonly string[];
  }[];
}

const program = `
import { readFileSync } from 'node:fs';
import { JSDOM } from 'jsdom';
globalThis.window = new JSDOM('').window;
globalThis.document = window.document;
const { default: mermaid } = await import(process.argv[1]);
const decoded = (text) => text.replaceAll(/ﬂ°°(\\d+)¶ß/g, (_, code) => String.fromCharCode(code));
const parsed = [];
for (const text of JSON.parse(readFileSync(0, 'utf8'))) {
  await mermaid.parse(text);
  const { type, db } = await mermaid.mermaidAPI.getDiagramFromText(text);
  const actors = db.getActors?.() ?? new Map();
  const nameOf = (id) => id && decoded(actors.get(id).description);
  parsed.push({
    type,
    participants: [...actors.keys()].map(nameOf),
    messages: (db.getMessages?.() ?? []).map(({ from, to, message, placement }) => ({
      from: nameOf(from),
      to: nameOf(to),
      isNote: placement !== undefined,
      lines: message.split(/<br\\s*\\/?>/i).map(decoded),
    })),
  });
}
console.log(JSON.stringify(parsed));
`;

/** Throws if Mermaid rejects one of them. Loading it takes a second, so give all diagrams at once. */
export function parseMermaid(diagrams: readonly string[]): readonly ParsedDiagram[] {
  const entry = pathToFileURL(`${mermaidPackage}/dist/mermaid.core.mjs`).href;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program, entry], {
    cwd: fileURLToPath(new URL('.', import.meta.url)),
    input: JSON.stringify(diagrams),
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  return JSON.parse(output) as ParsedDiagram[];
}
