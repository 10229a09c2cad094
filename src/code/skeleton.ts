/** Generates a starter samples file for the user to fill in. */
import type { ExportedAs, Skeleton } from './program.ts';

const stringLiteral = (text: string): string =>
  /^[^'\\\n\r]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
const propertyKey = (name: string): string =>
  /^[A-Za-z_$][\w$]*$/.test(name) ? name : stringLiteral(name);

/**
 * The source of the starter file. Samples are commented out, so the verdict stays `unknown` until they are filled in.
 */
export function skeletonSource(
  { input, events, outputs, lines = [], type }: Skeleton,
  { module, name }: Omit<ExportedAs, 'samples'>,
): string {
  const block = (field: string, entries: readonly string[]): readonly string[] =>
    entries.length === 0 ? [] : [`${field}: {`, ...entries.map((entry) => `  // ${entry}`), '},'];
  const payload = (fields: readonly string[]): string =>
    fields.length === 0
      ? '{}'
      : `{ ${fields.map((field) => `${propertyKey(field)}: ...`).join(', ')} }`;
  const body = [
    ...(input ? ['// input: [...],'] : []),
    ...block(
      'events',
      Object.entries(events).map(
        ([event, fields]) => `${propertyKey(event)}: [${payload(fields)}],`,
      ),
    ),
    ...block(
      'outputs',
      outputs.map((call) => `${propertyKey(call)}: [...],`),
    ),
    ...lines.map((line) => `// ${line}`),
    'invariants: {},',
    'bounds: { crashes: 1 },',
  ];
  const subject = name === 'default' ? 'subject' : name;
  return [
    `import type { ${type ?? 'Samples'} } from 'counterpoint/code';`,
    ...(type === undefined
      ? []
      : [
          `import type ${name === 'default' ? subject : `{ ${name} }`} from ${stringLiteral(module)};`,
        ]),
    '',
    '// Each sample is a list of values or a fast-check arbitrary. Every value is tried.',
    'export default {',
    ...body.map((line) => `  ${line}`),
    `} satisfies ${type === undefined ? 'Samples' : `${type}<typeof ${subject}>`};`,
    '',
  ].join('\n');
}
