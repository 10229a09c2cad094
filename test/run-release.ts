/** `npm run test:release -- [FILTER ...] [--shard I/N] [--limit MINUTES] [--list]`: runs each file of the release list. */
import { parseArgs } from 'node:util';
import { limitedRun } from './limited-run.ts';
import { limitMinutesOf } from './release-list.ts';
import { filesOfTier, matching } from './tiers.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    shard: { type: 'string', default: '1/1' },
    limit: { type: 'string' },
    list: { type: 'boolean' },
  },
});
const [, shard = 0, shards = 0] = /^(\d+)\/(\d+)$/.exec(values.shard)?.map(Number) ?? [];
if (shard < 1 || shard > shards)
  reject(`--shard is "${values.shard}"; write the first of four as 1/4.`);
if (!(Number(values.limit ?? 1) > 0))
  reject(`--limit is "${values.limit}"; give it in minutes, such as 30.`);

// The long files come first, so that they go to different shards.
const files = matching(filesOfTier('deep'), positionals)
  .sort()
  .sort((a, b) => limitMinutesOf(b) - limitMinutesOf(a))
  .filter((_, index) => index % shards === shard - 1);
if (files.length === 0) reject(`--shard ${values.shard} has no file; use fewer shards.`);

if (values.list) console.log(files.join('\n'));
else {
  const rows: string[] = [];
  for (const file of files) {
    const startMs = Date.now();
    const outcome = await limitedRun(
      ['--mode', 'deep', file],
      Number(values.limit ?? limitMinutesOf(file)),
      // Nothing else requires the tools of these files, so a missing one fails as it does in CI.
      { CI: 'true' },
    );
    const seconds = ((Date.now() - startMs) / 1000).toFixed(0);
    rows.push(`${outcome.padEnd(9)} ${seconds.padStart(5)} s  ${file}`);
    console.log(`[${rows.length}/${files.length}] ${rows.at(-1)}`);
    if (outcome !== 'passed') process.exitCode = 1;
  }
  console.log(['', ...rows].join('\n'));
  if (process.exitCode)
    console.error('Repeat a file with: npm run test:release -- FILE [--limit MINUTES]');
}

function reject(message: string): never {
  console.error(message);
  process.exit(2);
}
