/**
 * Runs around each test file that shares its process with other files, and fails the file if it leaves the process
 * changed. Otherwise a later file would fail instead, and only in some orders.
 */
import { afterAll, expect, vi } from 'vitest';

const processState = () => ({
  listeners: ['unhandledRejection', 'uncaughtException'].map((event) => ({
    [event]: process.listenerCount(event),
  })),
  directory: process.cwd(),
  hasFakeTimers: vi.isFakeTimers(),
});

const before = processState();

afterAll(() => {
  expect(
    processState(),
    'This file changed the shared process. Restore it, or list the file in test/isolated-files.ts',
  ).toEqual(before);
});
