/** A real node that never yields blocks the simulator's thread, which must not make the process deaf to Ctrl-C. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

test('Ctrl-C ends a process that handles the signal and waits for a stuck node', async () => {
  const entry = new URL('./programs/endless.ts', import.meta.url);
  const code = `import { run } from 'counterpoint';
    import { defineRealServices, program } from 'counterpoint/real-services';
    process.on('SIGINT', () => {});
    process.stdout.write('ready', () =>
      run(defineRealServices({ name: 'x', nodes: { app: program(new URL('${entry}')) } }), { seed: 1 }));`;
  const cwd = fileURLToPath(new URL('.', import.meta.url));
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], { cwd });
  await once(child.stdout, 'data');
  const timer = setInterval(() => child.kill('SIGINT'), 500);
  onTestFinished(() => clearInterval(timer));
  expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
});
