/** Writes SVG and HTML as text. All escaping happens here, so that user-supplied names cannot inject markup. */

export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Escapes text for use as element content or as an attribute value. */
export function escapeHtml(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}

/** Serializes an element. `content` is not escaped. Numeric attributes are rounded to two decimals. */
export function element(name: string, attributes: Attributes, content = ''): string {
  const attributeText = Object.entries(attributes)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => {
      const text = typeof value === 'number' ? String(Math.round(value * 100) / 100) : value;
      return ` ${key}="${escapeHtml(text ?? '')}"`;
    })
    .join('');
  return content === ''
    ? `<${name}${attributeText}/>`
    : `<${name}${attributeText}>${content}</${name}>`;
}

/** An upper estimate of a text's width in px, for the common sans-serif fonts. */
export function textWidth(text: string, fontSize: number): number {
  let ems = 0;
  for (const character of text) {
    if (/[mwMW@%→…×]/u.test(character)) ems += 0.98;
    else if (/[A-Z]/u.test(character)) ems += 0.7;
    else if (/[iljtfr.,:;|'() ]/u.test(character)) ems += 0.4;
    else ems += 0.63;
  }
  return ems * fontSize;
}

/** Breaks a text into lines of at most the given width. */
export function breakIntoLines(text: string, fontSize: number, widthPx: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const candidate = line === '' ? word : `${line} ${word}`;
    if (line !== '' && textWidth(candidate, fontSize) > widthPx) {
      lines.push(line);
      line = word;
    } else line = candidate;
  }
  return [...lines, line];
}
