/** Serializes the single JSON document that `--json` prints. */
import { exactJson } from '../../model/relation/exact-json.ts';

/** Increases when a field is removed or changes its meaning. New fields do not change it. */
const formatVersion = 1;

export function jsonDocument(content: object): string {
  return `${exactJson({ version: formatVersion, ...content })}\n`;
}
