/** Finds the stages of a built-in system, or of a variant that changes only its rules or properties. */
import type { AnySystem } from '../../index.ts';
import type { Stage } from '../../model/system/stage.ts';
import { checkStages } from './built-in-stages.ts';
import { loadBuiltIn } from './built-in-system.ts';
import type { NamedSystem } from './system-argument.ts';

/**
 * The check stages of the built-in system that this system is based on. Undefined if a variant overrides nodes,
 * parameters, network, timing or scope, since such a variant must be checked with its own settings.
 */
export async function stagesOf({ system }: NamedSystem): Promise<readonly Stage[] | undefined> {
  if (system.kind !== 'system') return undefined;
  const [name] = Object.keys(checkStages)
    .filter((baseName) => `${system.name}/`.startsWith(`${baseName}/`))
    .sort((a, b) => b.length - a.length);
  if (name === undefined) return undefined;
  const base = (await loadBuiltIn(name)) as AnySystem;
  const parts = ['nodes', 'parameters', 'network', 'timing', 'scope'] as const;
  const added = system.variations.filter((variation) => !base.variations.includes(variation));
  const hasSameModel =
    parts.every((part) => system[part] === base[part]) &&
    added.every(
      ({ parameters, configurations }) => parameters === undefined && configurations === undefined,
    );
  return hasSameModel ? checkStages[name] : undefined;
}
