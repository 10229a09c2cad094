/** Writes a test that repeats a violation. It fails until the cause is fixed. */
import type { Violation } from '../../fuzzing/index.ts';
import { isWorkflowFile } from '../arguments/workflow-argument.ts';

interface Subject {
  /** The built-in name or the path of the module, as it was typed. */
  readonly typed: string;
  readonly isModule: boolean;
}

export function regressionTest(
  { property, seed, scenario, parameters, faults, weather, operations, workload }: Violation,
  { typed, isModule }: Subject,
): string {
  const options = {
    seed,
    ...(scenario === undefined ? {} : { scenario }),
    parameters,
    ...weather,
    faults,
    ...(operations === undefined ? {} : { operations }),
    ...(workload === undefined ? {} : { workload }),
  };
  const { imports, system } = subjectOf({ typed, isModule });
  return `${[
    ...imports,
    `import { expect, test } from 'vitest';`,
    ...(system === undefined ? [] : ['', system]),
    '',
    `test(${quoted(`${property}, found by fuzzing`)}, () => {`,
    `  const { verdict, properties } = run(system, ${JSON.stringify(options, undefined, 2).replaceAll('\n', '\n  ')});`,
    `  expect({ verdict, broken: properties.filter((one) => one.verdict === 'violated') }).toEqual({`,
    `    verdict: 'holds',`,
    `    broken: [],`,
    `  });`,
    `});`,
  ].join('\n')}\n`;
}

/** The imports and the expression by which the test gets the system. */
function subjectOf({ typed, isModule }: Subject): {
  readonly imports: readonly string[];
  readonly system?: string;
} {
  if (isWorkflowFile(typed)) {
    const path = modulePath(typed).replace(/#.*$/, '');
    const name = modulePath(typed).slice(2);
    return {
      imports: [
        `import { readFileSync } from 'node:fs';`,
        `import { run } from 'counterpoint';`,
        `import { readWorkflow, workflowSystem } from 'counterpoint/workflows';`,
      ],
      system: [
        `const text = readFileSync(new URL(${quoted(path)}, import.meta.url), 'utf8');`,
        `const system = workflowSystem(readWorkflow(text, ${quoted(name)}), ${quoted(name)});`,
      ].join('\n'),
    };
  }
  if (isModule)
    return {
      imports: [
        `import { run } from 'counterpoint';`,
        `import { system } from ${quoted(modulePath(typed))};`,
      ],
    };
  return {
    imports: [
      `import { type AnySystem, run } from 'counterpoint';`,
      `import { builtInSystem } from 'counterpoint/patterns';`,
    ],
    system: `const system = builtInSystem(${quoted(typed)}) as AnySystem;`,
  };
}

/** The path as it is imported from a file in the same folder as the module. */
function modulePath(typed: string): string {
  return `./${typed.split(/[/\\]/).at(-1) ?? typed}`;
}

function quoted(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
