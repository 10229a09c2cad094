/** A terminal for tests: what the command wrote, and its exit code. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { main } from '../../src/cli/command.ts';
import type { ExitCode, Io } from '../../src/cli/io.ts';

export interface CommandResult {
  readonly code: ExitCode;
  readonly out: string;
  readonly err: string;
}

/** Matches progress lines, which a command prints or not depending on the speed of the computer. */
const progressLines =
  /^([\d,]+ (states, (.* to expand,|cross-check:) .*|of .* runs?, .* s left)|\[[#-]{10}\] \d+ %[^:\n]*: [\d,]+ runs|(At this rate, t|T)he run will end [^;]*;[^.]*\.|Simulated [\d.]+ s, .* events|(Searching|Proved with)\b.*)\n/gm;

/** Runs the command in this process, on the simulated terminal that `ioOverrides` describes. */
export async function counterpoint(
  argv: readonly string[],
  ioOverrides: Partial<Io> & { readonly input?: string; readonly keepsProgress?: boolean } = {},
): Promise<CommandResult> {
  let out = '';
  let err = '';
  const { input = '', keepsProgress = false, ...io } = ioOverrides;
  const code = await main(argv, {
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
    readInput: async () => input,
    cwd: root,
    width: 100,
    hasColour: false,
    isLive: false,
    commandName: 'counterpoint',
    hasThreads: false,
    onInterrupt: () => () => {},
    ...io,
  });
  return { code, out, err: keepsProgress ? err : err.replace(progressLines, '') };
}

/**
 * Runs a command of the manual, and returns what its reader sees. A process of its own would load and optimise the
 * library again, which takes longer than most of these commands.
 */
export async function runCommand(argv: readonly string[]) {
  const { code, out, err } = await counterpoint(argv, { commandName: 'npx counterpoint' });
  return { code, printed: code === 0 || code === 1 ? out : out + err };
}

/** Splits a command line into arguments; quotes preserve spaces. */
export function splitArguments(line: string): readonly string[] {
  return [...line.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, bare]) => single ?? double ?? bare ?? '',
  );
}

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** Creates a temporary folder with these files. */
export function folderWith(files: Readonly<Record<string, string>>): {
  readonly path: string;
  file(name: string): string;
  write(name: string, text: string): void;
  remove(): void;
} {
  const path = mkdtempSync(join(tmpdir(), 'counterpoint-cli-'));
  const write = (name: string, text: string): void => writeFileSync(join(path, name), text);
  for (const [name, text] of Object.entries(files)) write(name, text);
  return {
    path,
    file: (name) => join(path, name),
    write,
    remove: () => rmSync(path, { recursive: true, force: true }),
  };
}

const importSpecifier = (file: string): string =>
  JSON.stringify(new URL(`../../dist/${file}`, import.meta.url).href);

/** Modules as users write them. They are outside the repository, so they import by path. */
export const modules = {
  /** Two-phase commit under the user's own name. */
  good: `
    import { variant } from ${importSpecifier('index.js')};
    import { twoPhaseCommit } from ${importSpecifier('protocols/index.js')};
    export const system = variant(twoPhaseCommit, 'mine', { parameters: { participants: 2 } });
  `,
  /** Two-phase commit without any property. */
  mute: `
    import { variant } from ${importSpecifier('index.js')};
    import { twoPhaseCommit } from ${importSpecifier('protocols/index.js')};
    export const system = variant(twoPhaseCommit, 'mute', { properties: [] });
  `,
  /** A counter up to three, whose invariant claims that it stops at two. It needs no import. */
  counter: `
    export const system = {
      kind: 'transition-system', name: 'counter', parameters: { limit: 3 },
      initial: () => [0],
      next: (n, { limit }) => (n < limit ? [{ label: 'increment', state: n + 1 }] : []),
      properties: [{ kind: 'invariant', name: 'at most two', holds: (n) => n <= 2 }],
    };
  `,
  /** Has a predicate that reads a missing field. */
  thrower: `
    import { variant, invariant } from ${importSpecifier('index.js')};
    import { twoPhaseCommit } from ${importSpecifier('protocols/index.js')};
    const holds = (view) => view.nobody.knows.this;
    export const system = variant(twoPhaseCommit, 'thrower', { properties: [invariant('wrong', holds)] });
  `,
  /** Echoes every message, so that duplicates multiply. */
  echo: `
    import { defineProcess, defineSystem, invariant, send } from ${importSpecifier('index.js')};
    import { createMachine, emit } from ${JSON.stringify(import.meta.resolve('xstate'))};
    const echoTo = (peer) => {
      const ping = emit(send(peer, { type: 'PING' }));
      return defineProcess({ machine: createMachine({ entry: ping, on: { PING: { actions: ping } } }) });
    };
    export const system = defineSystem({
      name: 'echo',
      nodes: () => ({ left: echoTo('right'), right: echoTo('left') }),
      network: { duplication: true },
      settled: () => true,
      properties: [invariant('always', () => true)],
    });
  `,
  /** Sends the same message twice; the goal is reachable only if both copies arrive. */
  twice: `
    import { defineProcess, defineSystem, send } from ${importSpecifier('index.js')};
    import { createMachine, emit } from ${JSON.stringify(import.meta.resolve('xstate'))};
    const hit = emit(send('target', { type: 'HIT' }));
    const sender = createMachine({
      initial: 'first',
      states: { first: { entry: hit, after: { 10: 'second' } }, second: { entry: hit } },
    });
    const target = createMachine({
      initial: 'none',
      states: { none: { on: { HIT: 'one' } }, one: { on: { HIT: 'two' } }, two: {} },
    });
    export const system = defineSystem({
      name: 'twice',
      nodes: () => ({
        sender: defineProcess({ machine: sender }),
        target: defineProcess({ machine: target }),
      }),
      properties: ({ reachable }) => [
        reachable('both', ({ processes }) => processes.target.in('two')),
      ],
    });
  `,
  /** Two-phase commit with the false invariant "nobody commits". */
  broken: `
    import { variant, invariant } from ${importSpecifier('index.js')};
    import { twoPhaseCommit } from ${importSpecifier('protocols/index.js')};
    const nobodyCommits = ({ all }) => !all.some((one) => one.in('committed'));
    export const system = variant(twoPhaseCommit, 'broken', {
      properties: [invariant('nobody commits', nobodyCommits)],
    });
  `,
};
