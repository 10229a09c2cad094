/** Stand-ins for a native addon that is not loaded, so that a program runs which imports it but never uses it. */
import { unsupported } from './incarnation.ts';

export const packageOf = (path: string): string | undefined =>
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(path.replaceAll('\\', '/'))?.[1];

/** The modules whose top levels are running, outermost first. The program's own are empty. */
const loading: string[] = [];

/** Runs the top level of a module. `dependency` is its file, unless that is the program's own. */
export function whileLoading<T>(dependency: string | undefined, evaluate: () => T): T {
  loading.push(dependency ?? '');
  try {
    return evaluate();
  } finally {
    loading.pop();
  }
}

/** By package: functions that only tune the addon, and that programs call when they start. */
const settings = new Map([['sharp', ['cache', 'concurrency', 'simd', 'block']]]);

/**
 * The exports of the addon that is being required. While the package around it loads, that may call it, as for its
 * version, and gets further placeholders. Any other call is rejected, and so is the conversion of such a result.
 */
export function placeholderFor(addon: string): unknown {
  // The addon may be in a package for its platform, which the one around it requires.
  const owners = [...new Set(loading.map(packageOf))].slice(-2).filter(Boolean);
  function assertLoading(): void {
    if (!owners.includes(packageOf(loading.at(-1) ?? '')))
      throw unsupported(`the native addon ${addon}`);
  }
  function toPrimitive(): string {
    assertLoading();
    return '';
  }
  function placeholder(isResult: boolean): object {
    function call(): object {
      assertLoading();
      return placeholder(true);
    }
    if (isResult) Reflect.set(call, Symbol.toPrimitive, toPrimitive);
    return new Proxy(call, {
      get(target, key) {
        const isProbe = typeof key === 'symbol' || key === 'then' || key === '__esModule';
        if (!isProbe && !(key in target)) Reflect.set(target, key, placeholder(isResult));
        return Reflect.get(target, key);
      },
    });
  }
  const exports = placeholder(false);
  // These would otherwise be taken for the methods of a function.
  for (const name of ['call', 'apply', 'bind']) Reflect.set(exports, name, placeholder(false));
  for (const name of owners.flatMap((owner) => settings.get(owner ?? '') ?? []))
    Reflect.set(exports, name, () => placeholder(true));
  return exports;
}
