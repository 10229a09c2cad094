/** Makes an SVG independent of CSS custom properties, which librsvg, resvg and most editors do not support. */
import { paletteCss, withFixedColours } from './palette.ts';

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

/** A drawing of a page as the text of a file. */
export const svgFile = (svg: string): string => `${portableSvg(toStandaloneSvg(svg))}\n`;

/** Adds the XML namespace and the colours that an SVG file needs. An inline SVG inherits them from its page. */
function toStandaloneSvg(svg: string): string {
  const withNamespace = /^<svg[^>]* xmlns=/.test(svg)
    ? svg
    : svg.replace('<svg', '<svg xmlns="http://www.w3.org/2000/svg"');
  if (withNamespace.includes('--cp-ink:')) return withNamespace;
  const style = `${paletteCss(':root')}text{font-family:ui-sans-serif,system-ui,"DejaVu Sans",sans-serif}`;
  return withNamespace.replace('>', () => `><style>${style}</style>`);
}
