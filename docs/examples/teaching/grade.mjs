// Grades submissions: node grade.mjs FILE...
import { spawnSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';

const points = { 'one leader': 6, 'someone leads': 4 };
const limitSeconds = Number(process.env.LIMIT_SECONDS ?? 60);

const manifest = import.meta.resolve('counterpoint/package.json');
const command = fileURLToPath(new URL('bin/counterpoint.mjs', manifest));
const lab = fileURLToPath(new URL('lab.ts', import.meta.url));

// The lab selects the property, since --skip would turn off the stages and the smallest parameter values.
function checkOf(file, property = '') {
  const check = spawnSync(process.execPath, [command, 'check', lab, '--json'], {
    env: { ...process.env, SUBMISSION: pathToFileURL(file).href, PROPERTY: property },
    timeout: limitSeconds * 1000,
    killSignal: 'SIGKILL',
    encoding: 'utf8',
    maxBuffer: 100e6,
  });
  if (check.error?.code === 'ETIMEDOUT') return { verdict: `no verdict within ${limitSeconds} s` };
  try {
    // Whatever the submission prints comes before the result.
    const { verdict, properties, stages = [] } = JSON.parse(check.stdout.trim().split('\n').at(-1));
    const inStages = stages.flatMap((stage) => stage.properties);
    return { verdict, checked: [...properties.map(({ name }) => name), ...inStages] };
  } catch {
    return { verdict: `no verdict: ${check.error?.message ?? check.stderr.trim()}` };
  }
}

function verdictOf(file, property, whole) {
  // A search ends at its first violation, and leaves the other properties undecided.
  const { verdict, checked } = whole.verdict === 'holds' ? whole : checkOf(file, property);
  return checked?.includes(property) === false ? 'not checked' : verdict;
}

for (const file of process.argv.slice(2)) {
  let score = 0;
  console.log(file);
  const whole = checkOf(file);
  for (const [property, worth] of Object.entries(points)) {
    const verdict = verdictOf(file, property, whole);
    if (verdict === 'holds') score += worth;
    console.log(`  ${property}: ${verdict}`);
  }
  console.log(`  ${score} points`);
}
