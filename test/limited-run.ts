/** Runs Vitest on one worker with a time limit. Vitest's own timeout cannot interrupt a synchronous search. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

export const vitestProgram = fileURLToPath(
  new URL('../node_modules/vitest/vitest.mjs', import.meta.url),
);

export async function limitedRun(
  args: readonly string[],
  limitMinutes: number,
  env: Readonly<Record<string, string>> = {},
): Promise<'passed' | 'failed' | 'timed out'> {
  // Tests start commands and servers. In a process group, they all end with the run.
  const hasGroup = process.platform !== 'win32';
  const child = spawn(process.execPath, [vitestProgram, 'run', '--maxWorkers=1', ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: hasGroup,
  });
  const kill = () => (hasGroup && child.pid ? process.kill(-child.pid, 'SIGKILL') : child.kill());
  const interrupt = (signal: NodeJS.Signals): void => {
    kill();
    process.kill(process.pid, signal);
  };
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  for (const signal of signals) process.once(signal, interrupt);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    kill();
  }, limitMinutes * 60_000);
  const [status] = await once(child, 'exit');
  clearTimeout(timer);
  for (const signal of signals) process.off(signal, interrupt);
  if (isLate) return 'timed out';
  return status === 0 ? 'passed' : 'failed';
}
