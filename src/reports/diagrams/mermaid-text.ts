/** Users' text as the text of a Mermaid diagram. */

/**
 * Replaces by entities what Mermaid or HTML would read: the end of a statement, comments and directives, markup, maths,
 * the prefix `wrap:`, the two characters with which it marks entities, and the backticks that end a block of Markdown.
 */
export function escapeMermaid(text: string): string {
  const escaped = text
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .replaceAll(/[#;<&`\\ﬂ¶]|%(?=%)|(?<=%)%|\$(?=\$)|(?<=^:?(?:no)?wrap):|@(?=\{)/gi, entity);
  // Mermaid takes a line such as `style a:#fff;` for CSS, and removes its last semicolon.
  return escaped.includes('#') ? escaped.replaceAll(/s(?=tyle)|c(?=lassDef)/g, entity) : escaped;
}

const entity = (character: string): string => `#${character.charCodeAt(0)};`;
