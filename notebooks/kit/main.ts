/**
 * The build tool of the site.
 *
 *     build            writes the site to notebooks/dist, with the report of `npm start` if there is one
 *     archive FILE     writes the archive that the package ships and `counterpoint site` unpacks; a folder after
 *                      FILE, such as `dist`, has the declarations of the sources, which are otherwise generated
 *     draft FOLDER     writes the site without its API reference, which is much faster
 *     edit [PAGE ...]  rebuilds pages in notebooks/dist whenever a file in notebooks changes
 *     check            type-checks the cells, the editor and the examples
 */
import { existsSync, rmSync, watch, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { packSite, withReport, writeFiles } from '../../src/cli/files/site-files.ts';
import { coursePages, lessonNames, root } from './course.ts';
import { withDeclarations } from './declarations.ts';
import { buildCourse, buildSite } from './site.ts';
import { checkLessons } from './type-check.ts';

const dist = join(root, 'notebooks/dist');

async function build(): Promise<void> {
  const site = await withDeclarations(buildSite);
  const hasReport = existsSync(join(root, 'report/index.html'));
  rmSync(dist, { recursive: true, force: true });
  await writeFiles(hasReport ? await withReport(site, 'report', root) : site, dist);
  console.log(relative(process.cwd(), join(dist, 'index.html')));
}

function edit(names: readonly string[]): void {
  const rebuild = async (): Promise<void> => {
    try {
      await writeFiles(await buildCourse(names), dist);
      console.log(`Built; open or reload ${join(dist, `${names[0]}.html`)}`);
    } catch (error) {
      console.error(error instanceof Error ? error.message : error);
    }
  };
  let builds = rebuild();
  let debounce: NodeJS.Timeout | undefined;
  for (const folder of ['', 'page', 'editor', 'examples'])
    watch(join(root, 'notebooks', folder), (_, file) => {
      if (!/\.(md|ts|css)$/.test(file ?? '')) return;
      clearTimeout(debounce);
      debounce = setTimeout(() => {
        builds = builds.then(rebuild);
      }, 100);
    });
}

const [command = 'build', ...rest] = process.argv.slice(2);
if (command === 'build') await build();
else if (command === 'archive' && rest[0]) {
  const site = rest[1] === undefined ? withDeclarations(buildSite) : buildSite(resolve(rest[1]));
  writeFileSync(rest[0], packSite(await site));
} else if (command === 'draft' && rest[0]) await writeFiles(await buildSite(), rest[0]);
else if (command === 'edit') edit(rest.length > 0 ? rest : [...coursePages().keys()]);
else if (command === 'check') {
  const errors = checkLessons(lessonNames());
  console.log(errors || 'no type errors');
  process.exitCode = errors === '' ? 0 : 1;
} else {
  console.error(
    `unknown command "${command}"; use build, archive FILE, draft FOLDER, edit or check`,
  );
  process.exitCode = 2;
}
