/** A user's project with the packed package, in which commands are timed. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempDisposableSync, readdirSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');

/** Packs the checkout, unless a tarball is given. The package uses the dependencies of the checkout. */
export function withProject(tarball: string | undefined, work: (folder: string) => void): void {
  const project = mkdtempDisposableSync(join(tmpdir(), 'counterpoint-bench-'));
  try {
    const installed = join(project.path, 'node_modules/counterpoint');
    mkdirSync(installed, { recursive: true });
    execFileSync('tar', ['-xzf', tarball ?? pack(project.path), '-C', installed, '--strip=1']);
    symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'), 'junction');
    cpSync(join(import.meta.dirname, 'models'), project.path, { recursive: true });
    // This fills Node's compile cache, as a user's first command does.
    measure(project.path, 'list');
    work(project.path);
  } finally {
    project.remove();
  }
}

function pack(folder: string): string {
  execFileSync(process.execPath, [join(root, 'scripts/pack-copy.mjs'), folder]);
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.tgz')) as string);
}

export interface Cost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly peakMb: number;
}

/** Reports the CPU time of all threads, and the peak of resident memory, on file descriptor 3. */
const reporter = `
  import { writeSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  if (isMainThread) process.on('exit', () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

/** Runs the command. Another exit code is an error, because the command has then done a different job. */
export function measure(folder: string, line: string, exitCode = 0): Cost {
  const startMs = performance.now();
  const { status, output } = spawnSync(
    process.execPath,
    [
      `--import=data:text/javascript,${encodeURIComponent(reporter)}`,
      'node_modules/counterpoint/bin/counterpoint.mjs',
      ...line.split(' '),
    ],
    { cwd: folder, stdio: ['ignore', 'pipe', 'pipe', 'pipe'], maxBuffer: 2 ** 30 },
  );
  if (status !== exitCode)
    throw new Error(`${line} exited with ${status}, not ${exitCode}\n${output[1]}${output[2]}`);
  const usage = JSON.parse(String(output[3])) as NodeJS.ResourceUsage;
  return {
    cpuSeconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    wallSeconds: (performance.now() - startMs) / 1000,
    peakMb: usage.maxRSS / 1024,
  };
}

/** Separates the tarball from the other arguments of a benchmark. */
export const parseArguments = (args: readonly string[]) => ({
  tarball: args.find((argument) => argument.endsWith('.tgz')),
  words: args.filter((argument) => !argument.endsWith('.tgz')),
});
