/** Generates a regression test that reproduces a violation. The test fails until the bug is fixed. */
import type { GeneratedWalk, Violation } from '../../fuzzing/index.ts';
import { isWorkflowFile } from '../arguments/workflow-argument.ts';

interface TestSubject {
  /** The built-in name or module path, as given on the command line. */
  readonly typed: string;
  readonly isModule: boolean;
  /** Whether the subject is production code, which exports no system. Its test calls `verifyWorkflow` instead. */
  readonly isCode?: boolean;
}

export function regressionTest(violation: Violation, subject: TestSubject): string {
  const { property, seed, scenario, parameters, faults, weather, operations, workload, walk } =
    violation;
  if (subject.isCode === true)
    return [
      `import { verifyWorkflow } from 'counterpoint/vitest';`,
      `import { test } from 'vitest';\n`,
      `test(${stringLiteral(property)}, () => verifyWorkflow(${stringLiteral(subject.typed)}));\n`,
    ].join('\n');
  const options = {
    seed,
    ...(scenario === undefined ? {} : { scenario }),
    parameters,
    ...weather,
    faults,
    ...(operations === undefined ? {} : { operations }),
    ...(workload === undefined ? {} : { workload }),
  };
  const { imports, system } = subjectOf(subject, walk === undefined ? ['run'] : []);
  const call =
    walk === undefined
      ? `run(system, ${JSON.stringify(options, undefined, 2)})`
      : `runWalk(system, ${walkText(walk)})`;
  return `${[
    ...imports,
    ...(walk === undefined ? [] : [`import { runWalk } from 'counterpoint/fuzzing';`]),
    `import { expect, test } from 'vitest';`,
    ...(system === undefined ? [] : ['', system]),
    '',
    `test(${stringLiteral(`${property}, found by fuzzing`)}, () => {`,
    `  const { verdict, properties } = ${call.replaceAll('\n', '\n  ')};`,
    `  expect({ verdict, broken: properties.filter((one) => one.verdict === 'violated') }).toEqual({`,
    `    verdict: 'holds',`,
    `    broken: [],`,
    `  });`,
    `});`,
  ].join('\n')}\n`;
}

/** Formats a walk as source code, with one line per operation and decision. */
function walkText(walk: GeneratedWalk): string {
  const fields = Object.entries(walk).map(([name, value]) => {
    if (!Array.isArray(value)) return `  ${name}: ${JSON.stringify(value)},\n`;
    return `  ${name}: [\n${value.map((item) => `    ${JSON.stringify(item)},\n`).join('')}  ],\n`;
  });
  return `{\n${fields.join('')}}`;
}

/** The imports and the expression that give the generated test its system. */
function subjectOf(
  { typed, isModule }: TestSubject,
  functions: readonly string[],
): {
  readonly imports: readonly string[];
  readonly system?: string;
} {
  const coreImport = (...names: readonly string[]) =>
    names.length === 0 ? [] : [`import { ${names.join(', ')} } from 'counterpoint';`];
  if (isWorkflowFile(typed)) {
    const path = modulePath(typed).replace(/#.*$/, '');
    const name = modulePath(typed).slice(2);
    return {
      imports: [
        `import { readFileSync } from 'node:fs';`,
        ...coreImport(...functions),
        `import { readWorkflow, workflowSystem } from 'counterpoint/workflows';`,
      ],
      system: [
        `const text = readFileSync(new URL(${stringLiteral(path)}, import.meta.url), 'utf8');`,
        `const system = workflowSystem(readWorkflow(text, ${stringLiteral(name)}), ${stringLiteral(name)});`,
      ].join('\n'),
    };
  }
  if (isModule)
    return {
      imports: [
        ...coreImport(...functions),
        `import { system } from ${stringLiteral(modulePath(typed))};`,
      ],
    };
  return {
    imports: [
      ...coreImport('type AnySystem', ...functions),
      `import { builtInSystem } from 'counterpoint/patterns';`,
    ],
    system: `const system = builtInSystem(${stringLiteral(typed)}) as AnySystem;`,
  };
}

/** The path as it is imported from a file in the same folder as the module. */
function modulePath(specifier: string): string {
  return `./${specifier.split(/[/\\]/).at(-1) ?? specifier}`;
}

function stringLiteral(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
