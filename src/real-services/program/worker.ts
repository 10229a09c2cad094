/** The worker thread of a program, a client or the gateway of a modelled service. */
import { serve } from '../node/thread.ts';
import { ProgramEngine } from './engine.ts';
import { installLocale } from './locale.ts';
import { Loader } from './modules/loader.ts';

export interface ProgramDefinition {
  /** Two nodes with the same entry file still get a thread each. */
  readonly node: string;
  readonly entry?: string;
  /** Absent for that of this computer. */
  readonly locale?: string;
}

void serve(async ({ entry, locale }: ProgramDefinition) => {
  if (locale !== undefined) installLocale(locale);
  const loader = entry === undefined ? undefined : new Loader(entry);
  return new ProgramEngine(entry ?? process.execPath, loader);
});
