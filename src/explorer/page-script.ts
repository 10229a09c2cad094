/** Bundles the page script (browser/) for the server. */
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** The entry point of the page script, relative to this folder: TypeScript in `src`, JavaScript in `dist`. */
export const browserEntry = `./browser/index${extname(import.meta.url)}`;

export async function servedScript(): Promise<string> {
  const contents = `import { httpApi, mountExplorer } from '${browserEntry}'; mountExplorer(window, httpApi);`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    format: 'iife',
    target: 'es2022',
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}
