/** Only a program itself changes its files, so a watcher of other files never fires. */
import { EventEmitter } from 'node:events';
import { fail, kindOf, pathOf, watchedPaths } from './disk.ts';

class Watcher extends EventEmitter {
  constructor(path: unknown) {
    super();
    watchedPaths().set(this, pathOf(path));
  }

  close(): void {
    if (watchedPaths().delete(this)) process.nextTick(() => this.emit('close'));
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

export const watchFunctions = {
  watch(path: unknown): Watcher {
    if (kindOf(pathOf(path)) === undefined) fail('ENOENT', 'watch', String(path));
    return new Watcher(path);
  },
  watchFile: (path: unknown): Watcher => new Watcher(path),
};
