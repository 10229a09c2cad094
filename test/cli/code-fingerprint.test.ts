/** Stored results depend on code that a system names without importing it. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changedCode, codeFingerprint } from '../../src/cli/arguments/code-fingerprint.ts';
import type { NamedSystem } from '../../src/cli/arguments/system-argument.ts';
import { hasTool } from '../prerequisites.ts';
import { folderWith } from './terminal.ts';

test.for([
  ["new URL('order.ts', import.meta.url)", 'directly'],
  ["'order.ts'", 'directly'],
  ["file('order.ts')", 'directly'],
  ["new URL('./order.ts', import.meta.url)", 'through a link'],
])('an edit of %s changes a system that is given %s', async ([file, how], { skip }) => {
  const isLinked = how !== 'directly';
  skip(isLinked && !hasTool('symbolic-links'));
  const app = folderWith({ 'system.ts': `asyncWorkflow(${file}, 'order');`, 'order.ts': '' });
  const links = folderWith({});
  for (const folder of [app, links]) onTestFinished(() => folder.remove());
  if (isLinked) symlinkSync(join(app.path, 'system.ts'), join(links.path, 'system.ts'));
  const subject = { typed: 'system.ts', module: 'hash' } as NamedSystem;
  const cwd = isLinked ? links.path : app.path;
  const before = await codeFingerprint(subject, cwd);
  writeFileSync(join(app.path, 'order.ts'), 'export async function order() {}');
  expect(changedCode(before, await codeFingerprint(subject, cwd))).toBe('system');
});
