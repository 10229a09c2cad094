/** The table of the properties of a run or a check: name, kind, verdict. */
import type { PropertyVerdict } from '../../index.ts';
import { paintVerdict, table } from '../../reports/text/layout.ts';
import { propertyNote } from '../../reports/verdict/property-notes.ts';
import type { Io } from '../io.ts';
import { describeKind } from './formatting.ts';

export function propertyTable(
  properties: readonly PropertyVerdict[],
  io: Pick<Io, 'width' | 'hasColour'>,
): string {
  return table(
    ['property', 'kind', 'verdict', ''],
    properties.map((property) => [
      property.name,
      describeKind(property.kind),
      paintVerdict(property.verdict, property.verdict, io.hasColour),
      propertyNote(property),
    ]),
    io,
  );
}
