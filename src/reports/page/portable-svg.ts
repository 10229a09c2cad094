/** Makes an SVG independent of CSS custom properties, which librsvg, resvg and most editors do not support. */
import { withFixedColours } from './palette.ts';

/** Other renderers skip this rule. */
const inBrowsers = '@supports (--cp:0)';

/**
 * Writes the light colours literally, and adds rules by which a browser still follows its theme. The SVG must have a
 * style element with its palette.
 */
export function portableSvg(svg: string): string {
  const [style, css = ''] = /<style>(.*?)<\/style>/s.exec(svg) ?? [];
  if (style === undefined || css.includes(inBrowsers)) return svg;
  const root = /([^{}]+)\{--cp-ink:/.exec(css)?.[1];
  const rules = new Set(css.split(/(?<=\})/).filter((rule) => rule.includes('var(--cp-')));
  const painted = svg.replace(/ (fill|stroke)="(var\(--cp-\w+\))"/g, (_, property, value) => {
    const attribute = `${property}="${withFixedColours(value)}"`;
    // Like the attribute itself, `:where` yields to every other rule.
    rules.add(`:where(${root} [${attribute}]){${property}:${value}}`);
    return ` ${attribute}`;
  });
  return painted.replace(
    style,
    () => `<style>${withFixedColours(css)}${inBrowsers}{${[...rules].join('')}}</style>`,
  );
}
