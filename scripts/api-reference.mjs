// Generates api-reference/ with TypeDoc: one module for each entry point in package.json.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, Converter } from 'typedoc';

const root = fileURLToPath(new URL('..', import.meta.url));
const { name, exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** The import specifier of each entry point, by its source file. */
const specifiers = new Map(
  Object.entries(exports)
    .filter(([, targets]) => targets['counterpoint-source'] !== undefined)
    .map(([path, targets]) => [join(root, targets['counterpoint-source']), name + path.slice(1)]),
);

const app = await Application.bootstrap({
  entryPoints: [...specifiers.keys()].map((file) => file.replaceAll('\\', '/')),
  tsconfig: join(root, 'tsconfig.build.json'),
  readme: 'none',
  disableSources: true,
  // `npm run test:types` reports type errors.
  skipErrorChecking: true,
  // Signatures mention internal types that are deliberately not exported.
  validation: { notExported: false },
});

// TypeDoc would name the modules after their files, and `studies` is imported as `counterpoint/reports`.
app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
  if (!reflection.parent?.isProject()) return;
  const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.fileName;
  reflection.name = specifiers.get(join(file ?? '')) ?? reflection.name;
});

const project = await app.convert();
if (project !== undefined) await app.generateDocs(project, join(root, 'api-reference'));
if (project === undefined || app.logger.hasErrors()) process.exitCode = 1;
