/** Quotes printed commands, so that they can be pasted into a POSIX shell, cmd or PowerShell. */

/** Joins the words into a command line, quoted so that the shell parses it into the same words. */
export function shellCommand(words: readonly string[], isWindows = hasWindowsShell()): string {
  return words.map((word) => quote(word, isWindows)).join(' ');
}

/** Whether the shell is cmd or PowerShell. Git Bash and MSYS2, which are POSIX shells, set MSYSTEM. */
function hasWindowsShell(): boolean {
  const { process } = globalThis;
  return process?.platform === 'win32' && process.env.MSYSTEM === undefined;
}

/**
 * Words that need no quotes. PowerShell reads a comma as a list and a leading `@` as a variable, and splits `-a.b` and
 * `-a:b`.
 */
const bareWordPattern = /^(?!@|-.*[.:])[\w@+=:./-]+$/;
/** Matches characters that at least one of the shells still interprets inside double quotes. */
const interpolatedPattern = /["$`!\u201c-\u201e]|\\(\\|$|\n)/;

/**
 * Quotes a word if needed. Double quotes are preferred, since all three shells accept them. The few words with
 * characters that are special inside double quotes get platform-specific quoting.
 */
function quote(word: string, isWindows: boolean): string {
  if (bareWordPattern.test(word)) return word;
  if (!interpolatedPattern.test(word)) return `"${word}"`;
  if (!isWindows) return `'${word.replaceAll("'", "'\\''")}'`;
  // No quoting of these characters works in both cmd and PowerShell, so quote for PowerShell, the default shell.
  if (/[$`\u201c-\u201e]/.test(word)) return `'${word.replace(/['\u2018-\u201b]/g, '$&$&')}'`;
  // Double the backslashes that precede a quote, because Windows programs parse them as escapes.
  return `"${word.replace(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')}"`;
}
