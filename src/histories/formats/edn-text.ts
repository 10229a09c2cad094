/** Finds the end of an EDN form without reading it. Fields that are not needed may hold anything. */

const newline = 10;
const quote = 34;
const hash = 35;
const backslash = 92;
const semicolon = 59;

/** Whether the character ends a token: whitespace, a comma, a bracket, `"` or `;`. */
export function endsToken(code: number): boolean {
  return (
    code <= 32 ||
    code === quote ||
    code === 44 ||
    code === semicolon ||
    isOpening(code) ||
    isClosing(code) ||
    code === 160 ||
    code === 0xfeff
  );
}

export function endOfToken(text: string, start: number): number {
  let at = start;
  while (at < text.length && !endsToken(text.charCodeAt(at))) at++;
  return at;
}

/**
 * The index after the form that starts at `start`, which must not be a blank; undefined if the form has no
 * end. Brackets are counted, not matched by kind. Clojure also prints forms that it cannot read itself, such as
 * `#object[...]` and `#<Object ...>`.
 */
export function endOfForm(text: string, start: number): number | undefined {
  let at = start;
  let depth = 0;
  while (at < text.length) {
    const code = text.charCodeAt(at);
    if (code <= 32 || code === 44) {
      at++;
      continue;
    }
    if (code === semicolon) {
      at = endOfLine(text, at);
      continue;
    }
    if (isOpening(code)) {
      depth++;
      at++;
      continue;
    }
    const prefix = endOfPrefix(text, at);
    if (prefix !== undefined) {
      at = prefix;
      continue;
    }
    if (isClosing(code)) {
      depth--;
      at++;
    } else if (code === quote) {
      const end = endOfString(text, at);
      if (end === undefined) return undefined;
      at = end;
    } else if (code === backslash) at = endOfToken(text, at + 2);
    else if (code === hash && text[at + 1] === '<') at = endOfAngles(text, at + 1);
    else at = endOfToken(text, at + 1);
    if (depth <= 0) return at;
  }
  return undefined;
}

/**
 * The length of a form's prefix: `#tag`, `#:name`, `#'`, `^metadata`, `'`, `@`. Undefined if there is none; `##Inf` and
 * `#<...>` are complete forms.
 */
function endOfPrefix(text: string, at: number): number | undefined {
  const sign = text[at] as string;
  if (sign === '^') return endOfForm(text, at + 1) ?? text.length;
  if ("'@`~".includes(sign)) return at + 1;
  const next = text[at + 1] ?? '';
  if (sign !== '#' || next === '#' || next === '<') return undefined;
  return /[{("'^]/.test(next) ? at + 1 : endOfToken(text, at + 1);
}

export function endOfString(text: string, start: number): number | undefined {
  for (let at = start + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === backslash) at++;
    else if (code === quote) return at + 1;
  }
  return undefined;
}

export function endOfLine(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : end;
}

export function countLines(text: string, start: number, end: number): number {
  let lines = 0;
  for (let at = start; at < end; at++) if (text.charCodeAt(at) === newline) lines++;
  return lines;
}

/** The index after the `>` that closes the `<` at `start`, or the end of the line. */
function endOfAngles(text: string, start: number): number {
  const end = endOfLine(text, start);
  let depth = 0;
  for (let at = start; at < end; at++) {
    if (text[at] === '<') depth++;
    else if (text[at] === '>' && --depth === 0) return at + 1;
  }
  return end;
}

function isOpening(code: number): boolean {
  return code === 40 || code === 91 || code === 123;
}

function isClosing(code: number): boolean {
  return code === 41 || code === 93 || code === 125;
}
