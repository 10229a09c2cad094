/** Comparisons in threads, as `npm start` makes them. */
import { expect, test } from 'vitest';
import { studyThreads } from '../../src/cli/threads/study-threads.ts';
import { compare } from '../../src/studies/index.ts';

test('a thread gives the same bytes as this one, and its mistakes arrive as sentences', async () => {
  const threads = studyThreads();
  const asked = { systems: ['three-phase-commit'], quick: true };
  try {
    const [made, refused] = threads.begin([asked, { systems: ['raftt'] }]);
    await expect(refused).rejects.toThrow('did you mean "raft"');
    expect(await made).toEqual(JSON.parse(JSON.stringify(await compare(asked))));
  } finally {
    await threads.end();
  }
}, 180_000);
