/** On Windows a symbolic link needs a privilege, but a junction, which links a folder, does not. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { filesBelow } from './sources.ts';

test('a test links folders by junctions, and files only where it may', () => {
  const unguarded = filesBelow('test').filter((file) => {
    const text = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
    return /symlinkSync\((?![^;]*'junction')/.test(text) && !text.includes('symbolic-links');
  });
  expect(unguarded).toEqual([]);
});
