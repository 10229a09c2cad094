/** Applies `display.hiddenFields`. Every trace needs that, so it loads none of the built-in displays. */
import type { Instance } from '../../model/system/instance.ts';

/** A context without the fields that the display hides. */
export function visibleContext<T>(instance: Instance | undefined, context: T): T | object {
  const hidden = instance?.system.display?.hiddenFields;
  if (hidden === undefined || typeof context !== 'object' || context === null) return context;
  return Object.fromEntries(Object.entries(context).filter(([name]) => !hidden.includes(name)));
}
