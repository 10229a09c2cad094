/** Asserts that a string is well-formed XML: tags nest, attributes are quoted and unique, and text is escaped. */
import { expect } from 'vitest';

export function expectWellFormed(xml: string): void {
  const openTags: string[] = [];
  const rest = xml.replace(/<([/]?)([\w:-]+)((?:\s+[\w:-]+="[^"<]*")*)\s*(\/?)>/g, (...match) => {
    const [, closing, name, attributes, selfClosing] = match as unknown as string[];
    if (closing === '/') expect(openTags.pop(), `</${name}>`).toBe(name);
    else if (selfClosing !== '/') openTags.push(name ?? '');
    const keys = [...(attributes ?? '').matchAll(/([\w:-]+)="/g)].map(([, key]) => key);
    expect(new Set(keys).size, `attributes of ${name}: ${attributes}`).toBe(keys.length);
    return '';
  });
  expect(openTags).toEqual([]);
  expect(rest).not.toMatch(/[<]|&(?!amp;|lt;|gt;|quot;|#)/);
}
