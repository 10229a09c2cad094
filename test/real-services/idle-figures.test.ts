/** A package that reports the load of its process, as pg-boss 12 does, leaves a program deterministic. */
import { expect, test } from 'vitest';
import { projects, runMain, simulate } from './projects.ts';

const measuring = `import fs from 'node:fs'; import v8 from 'node:v8';
  import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
  export async function main() {
    const loop = monitorEventLoopDelay({ resolution: 20 });
    loop.enable();
    loop.reset();
    loop.disable();
    return {
      memory: [process.memoryUsage(), process.memoryUsage.rss(), v8.getHeapStatistics()],
      cpu: process.cpuUsage().user,
      utilization: performance.eventLoopUtilization().utilization,
      delayMs: Math.round(loop.mean / 1e6) || 0,
      hasCgroup: fs.existsSync('/sys/fs/cgroup'),
      read: await fs.promises.readFile('/sys/fs/cgroup/cpu.stat', 'utf8').catch(({ code }) => code),
    };
  }`;

const { file } = projects()({
  'node_modules/monitor/index.mjs': measuring,
  'importing.mjs': "export { main } from 'monitor/index.mjs';",
  'own.mjs': measuring,
});

test('an installed package measures an idle process', () => {
  expect(simulate(file('importing.mjs'))).toMatchObject([
    { cpu: 0, utilization: 0, delayMs: 20, hasCgroup: false, read: 'ENOENT' },
  ]);
});

test('the same code in the program is nondeterministic', () => {
  expect(runMain(file('own.mjs')).reason).toMatch(/nondeterministic.*process\.cpuUsage/);
});
