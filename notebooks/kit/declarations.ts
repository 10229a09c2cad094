/** Generates the declaration files of the sources, for a build of the site that is not part of the package's build. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from './course.ts';

/** Calls `use` with a temporary folder that has the declarations. */
export async function withDeclarations<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const manifest = createRequire(import.meta.url).resolve('typescript-7/package.json');
  const compiler = join(manifest, '..', JSON.parse(readFileSync(manifest, 'utf8')).bin.tsc);
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-declarations-'));
  try {
    const options = ['-p', 'tsconfig.build.json', '--singleThreaded', '--outDir', folder];
    execFileSync(process.execPath, [compiler, ...options], { cwd: root, stdio: 'inherit' });
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
