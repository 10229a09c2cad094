// Grades submissions: node grade.mjs FILE...
import { spawnSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';

const points = { 'one leader': 6, 'someone leads': 4 };
const limitSeconds = Number(process.env.LIMIT_SECONDS ?? 60);

const manifest = import.meta.resolve('counterpoint/package.json');
const command = fileURLToPath(new URL('bin/counterpoint.mjs', manifest));
const lab = fileURLToPath(new URL('lab.ts', import.meta.url));

function verdictOf(file, property) {
  // A search ends at its first violation, so each property has its own.
  const skip = Object.keys(points).flatMap((name) => (name === property ? [] : ['--skip', name]));
  const check = spawnSync(process.execPath, [command, 'check', lab, '--json', ...skip], {
    env: { ...process.env, SUBMISSION: pathToFileURL(file).href },
    timeout: limitSeconds * 1000,
    killSignal: 'SIGKILL',
    encoding: 'utf8',
    maxBuffer: 100e6,
  });
  if (check.error?.code === 'ETIMEDOUT') return `no verdict within ${limitSeconds} s`;
  try {
    const { verdict, properties } = JSON.parse(check.stdout);
    return properties.some(({ name }) => name === property) ? verdict : 'not checked';
  } catch {
    return `no verdict: ${check.error?.message ?? check.stderr.trim()}`;
  }
}

for (const file of process.argv.slice(2)) {
  let score = 0;
  console.log(file);
  for (const [property, worth] of Object.entries(points)) {
    const verdict = verdictOf(file, property);
    if (verdict === 'holds') score += worth;
    console.log(`  ${property}: ${verdict}`);
  }
  console.log(`  ${score} points`);
}
