/** The explorer pages that the lessons' runs of built-in systems link to. */
import { namedSystem, requireMachines } from '../../src/cli/arguments/system-argument.ts';
import { exportOf, sessionOptionsOf } from '../../src/cli/commands/explore.ts';
import type { SiteFiles } from '../../src/cli/files/site-files.ts';
import { explorerPages } from '../../src/explorer/page-file.ts';
import { instantiate } from '../../src/index.ts';
import { explorerFile } from '../../src/reports/page/explorer-link.ts';
import { siteHeader, withHeader } from '../../src/reports/page/header.ts';
import { explored } from '../page/explored.ts';
import { root } from './course.ts';

export async function buildExplorers(): Promise<SiteFiles> {
  const requests = explored.map(async (title) => {
    const named = await namedSystem(title, root);
    return {
      title,
      system: await exportOf(named, root),
      options: sessionOptionsOf(named, title),
      instance: instantiate(requireMachines(named)),
    };
  });
  const pages = await explorerPages(await Promise.all(requests));
  return new Map(
    explored.map((name, index) => [
      explorerFile(name),
      withHeader(pages[index] ?? '', siteHeader('../')),
    ]),
  );
}
