/**
 * The URL of a worker's entry point. Node 20 does not pass `--import tsx` to workers, so in a git checkout a wrapper
 * module registers tsx, imports the worker module and re-exports it as its default export.
 */
export function threadEntry(module: string): URL {
  if (!import.meta.url.endsWith('.ts')) return new URL(`./${module}.js`, import.meta.url);
  const entry = JSON.stringify(new URL(`./${module}.ts`, import.meta.url).href);
  const tsx = JSON.stringify(import.meta.resolve('tsx/esm/api'));
  const code = `import { register } from ${tsx}; register(); export default await import(${entry});`;
  return new URL(`data:text/javascript,${encodeURIComponent(code)}`);
}
