/** Serializes the single JSON document that `--json` prints. */

/** Increases when a field is removed or changes its meaning. New fields do not change it. */
const formatVersion = 1;

export function jsonDocument(content: object): string {
  return `${JSON.stringify({ version: formatVersion, ...content })}\n`;
}
