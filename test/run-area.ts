/** `npm run test:area -- AREA [OPTION ...]`: runs the integration tests of one area. The options are Vitest's. */
import { spawnSync } from 'node:child_process';
import { areas, areasOf } from './areas.ts';
import { vitestProgram } from './limited-run.ts';
import { filesNamed } from './tiers.ts';

const [area = '', ...options] = process.argv.slice(2);

if (Object.hasOwn(areas, area)) {
  const files = filesNamed('integration').filter((file) => areasOf(file).includes(area));
  const args = [vitestProgram, 'run', ...files, ...options];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
} else {
  const problem = area === '' ? 'Name an area' : `There is no area "${area}"`;
  console.error(`${problem}; the areas are ${Object.keys(areas).join(', ')}.`);
  process.exitCode = 2;
}
