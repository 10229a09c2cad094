/** Bundles the scripts of pages (browser/) that contain no system, and prepares a script for its place in a file. */
import { createHash } from 'node:crypto';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** The entry point of the page script, relative to this folder: TypeScript in `src`, JavaScript in `dist`. */
export const browserEntry = `./browser/index${extname(import.meta.url)}`;

export const servedScript = (): Promise<string> =>
  bundle(
    `import { httpApi, mountExplorer } from '${browserEntry}'; mountExplorer(window, httpApi);`,
  );

let viewerBundle: Promise<string> | undefined;

/** The script of the failure page, which is the same for every run. */
export function viewerScript(): Promise<string> {
  const entry = `./browser/trace/index${extname(import.meta.url)}`;
  viewerBundle ??= bundle(`import { mountFailurePage } from '${entry}'; mountFailurePage();`);
  return viewerBundle;
}

async function bundle(contents: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    // This also removes the comments that name the files of this installation.
    minify: true,
    format: 'iife',
    target: 'es2022',
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}

/** Escapes the sequences that would end or comment out an inline script. */
export function inlineScript(script: string): string {
  return script.replaceAll('<!--', '\\x3C!--').replaceAll(/<\/(script)/gi, '<\\/$1');
}

/** The source expression by which a content security policy allows an inline script or style. */
export function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`;
}
