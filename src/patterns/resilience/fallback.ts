/** The fallback policy: its options, defaults and processes. */

import { constant } from '../../model/data/distribution.ts';
import { canonical } from '../../model/data/plain-data.ts';
import { defineProcess } from '../../model/machine/process.ts';
import type {
  FallbackOptions,
  Given,
  Resolved,
  ResolvedFallbackOptions,
} from './fallback-machine.ts';
import { fallbackMachine } from './fallback-machine.ts';
import { timerFamily } from './held-calls.ts';
import type { Policy } from './policy.ts';
import { optionValidators } from './validation.ts';

function resolveReplacement(options: Given): Resolved<Given> {
  const check = optionValidators('fallback');
  if (typeof options !== 'object' || options === null)
    check.bad('give', options, 'an object, such as { kind: "value", value: [] }');
  check.oneOf('give.kind', options.kind, ['value', 'computed', 'cached', 'service']);
  switch (options.kind) {
    case 'value':
      check.names(options, ['kind', 'value'], 'give.');
      canonical(options.value ?? null, 'fallback: give.value');
      return options;
    case 'computed':
      check.names(options, ['kind', 'of'], 'give.');
      check.function('give.of', options.of);
      return options;
    case 'cached': {
      check.names(options, ['kind', 'maxAge', 'by', 'size'], 'give.');
      const cacheKeyOf = (service: string, input: unknown) => [service, input];
      const resolved = { by: cacheKeyOf, size: 100, ...options };
      if (resolved.maxAge !== null) check.law('give.maxAge', resolved.maxAge);
      check.function('give.by', resolved.by);
      check.whole('give.size', resolved.size, 1);
      return resolved;
    }
    case 'service': {
      check.names(options, ['kind', 'service', 'within', 'input'], 'give.');
      const resolved = { within: constant(1000), input: (input: unknown) => input, ...options };
      if (typeof resolved.service !== 'string')
        check.bad('give.service', resolved.service, 'a service');
      if (resolved.within !== null) check.law('give.within', resolved.within);
      check.function('give.input', resolved.input);
      return resolved;
    }
  }
}

/**
 * Fallback: a degraded response in place of a failure.
 *
 *     fallback({ give: { kind: 'cached', maxAge: constant(60_000) } })
 *
 * Throws a {@link UserError} for an invalid option.
 */
export function fallback(options: FallbackOptions): Policy {
  const check = optionValidators('fallback');
  check.names(options, ['give', 'on', 'onRejection']);
  const resolved: ResolvedFallbackOptions = {
    on: () => true,
    onRejection: true,
    ...options,
    give: resolveReplacement(options.give),
  };
  check.errors('on', resolved.on);
  check.flag('onRejection', resolved.onRejection);
  return {
    kind: 'fallback',
    options: resolved,
    parts(layer) {
      const { give } = resolved;
      // Look up the fallback service now, so that an unknown service throws before any call is made.
      if (give.kind === 'service') layer.effects(give.service);
      return {
        process: defineProcess({ machine: fallbackMachine(resolved, layer) }),
        families: {
          ...(give.kind === 'cached' && timerFamily(layer, 'age', give.maxAge)),
          ...(give.kind === 'service' && timerFamily(layer, 'limit', give.within)),
        },
      };
    },
  };
}
