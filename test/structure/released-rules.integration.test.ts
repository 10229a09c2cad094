/**
 * Users' variants refer to the guards, actions and delays of built-in machines by name, so every released name must
 * keep working.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type AnySystem, instantiate, isUserError } from '../../src/index.ts';
import { builtInSystems } from '../../src/patterns/registry.ts';

/** The defaults, and each choice of each parameter that is valid with the other defaults. */
function instancesOf(system: AnySystem) {
  const specs = Object.entries<{ readonly oneOf?: readonly string[] }>(system.parameters ?? {});
  const choices = specs.flatMap(([name, { oneOf = [] }]) =>
    oneOf.map((value) => ({ [name]: value })),
  );
  return [{}, ...choices].flatMap((parameters) => {
    try {
      return instantiate(system, parameters);
    } catch (error) {
      if (isUserError(error)) return [];
      throw error;
    }
  });
}

test('every released rule name exists', () => {
  const present = new Set(
    builtInSystems()
      .flatMap((system) => (system.kind === 'system' ? instancesOf(system) : []))
      .flatMap(({ nodes }) =>
        nodes.flatMap(({ processes, families }) => [...processes, ...families.values()]),
      )
      .flatMap(({ process: { machine } }) =>
        (['guards', 'actions', 'delays'] as const).flatMap((kind) =>
          Object.keys(machine.implementations[kind]).map((name) => `${machine.id} ${kind} ${name}`),
        ),
      ),
  );
  const released = readFileSync(new URL('../golden/released-rules.txt', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .flatMap((line) => {
      const [machine, kind, names = ''] = line.split('\t');
      return names.split(',').map((name) => `${machine} ${kind} ${name}`);
    });
  expect(released.length).toBeGreaterThan(1000);
  expect(released.filter((rule) => !present.has(rule))).toEqual([]);
});
