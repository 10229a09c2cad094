/**
 * Rejects the mistakes that running a design does not show reliably, from the source text of its functions: a variable
 * that one function sets and another reads, a generator that is never started, and a clock in a property.
 */
import type { Impurity } from '../../model/machine/purity.ts';
import type { DesignProcess } from '../process.ts';
import type { NamedService } from '../store.ts';
import { outerNamesOf } from './outer-names.ts';
import { definitionLine } from './source-lines.ts';
import { alternatives, mistake, outerVariableAdvice } from './user-code.ts';

interface Definition {
  readonly processes: object;
  readonly properties?: object;
  readonly constraint?: object;
}

type Owned = readonly [owner: string, code: object];

export function rejectMistakesInSource(
  definition: Definition,
  services: Readonly<Record<string, NamedService>>,
  processes: Readonly<Record<string, DesignProcess>>,
): void {
  const bodies = Object.entries(processes).map(
    ([name, { kind, body }]): Owned => [`the ${kind} ${name}`, body],
  );
  const predicates = owned([
    ['a property', definition.properties],
    ['the constraint', definition.constraint],
  ]);
  const operations = Object.values(services).flatMap(functionsOf);
  rejectUnstartedGenerators(bodies, outerNamesOf(definition.processes).generators);
  rejectSharedVariables([...bodies, ...operations, ...predicates], Object.keys(services));
  for (const predicate of predicates) rejectImpureGlobals(predicate);
}

const owned = (entries: readonly (readonly [string, unknown])[]): Owned[] =>
  entries.filter((entry): entry is Owned => typeof entry[1] === 'function');

const functionsOf = ({ name, handlers, idempotent, timers }: NamedService): Owned[] =>
  owned([
    ...[...Object.entries(handlers), ...idempotent].map(
      ([operation, code]) => [`${name}.${operation}`, code] as const,
    ),
    [`a timer of ${name}`, timers],
  ]);

function rejectUnstartedGenerators(bodies: readonly Owned[], outer: readonly string[]): void {
  for (const [owner, body] of bodies) {
    const { discardedCalls, generators, calls } = outerNamesOf(body);
    const forgotten = discardedCalls.find(
      (name) => generators.includes(name) || (outer.includes(name) && calls.includes(name)),
    );
    if (forgotten !== undefined)
      throw mistake(
        `${owner} never runs ${forgotten}(...); write yield* before it, or put it into all([...])`,
        definitionLine(body) ?? '',
      );
  }
}

/** A variable that is only written, such as a log for debugging, changes no behaviour. Clients are not variables. */
function rejectSharedVariables(functions: readonly Owned[], clients: readonly string[]): void {
  for (const [writer, code] of functions)
    for (const written of outerNamesOf(code).writes) {
      if (clients.includes(written.split('.').at(-1) ?? '')) continue;
      const [reader] =
        functions.find(([, other]) =>
          outerNamesOf(other).reads.some((read) => overlap(read, written)),
        ) ?? [];
      if (reader !== undefined)
        throw mistake(
          `${writer} changes the outer variable ${written}, which ${reader === writer ? 'it also' : reader} reads; ${outerVariableAdvice}`,
          definitionLine(code) ?? '',
        );
    }
}

const overlap = (a: string, b: string): boolean =>
  `${a}.`.startsWith(`${b}.`) || `${b}.`.startsWith(`${a}.`);

const impureGlobals: Readonly<Record<string, Impurity>> = {
  'Date.now': 'clock',
  'performance.now': 'clock',
  'Math.random': 'randomness',
};

/** A predicate runs too often to be guarded each time, and its first calls may not reach the branch with the clock. */
function rejectImpureGlobals([owner, code]: Owned): void {
  for (const [called, kind] of Object.entries(impureGlobals))
    if (outerNamesOf(code).calls.includes(called))
      throw mistake(`${owner} calls ${called}(); ${alternatives[kind]}`, '');
}
