/** The design review: a document with the guarantees, the scenarios, the calls, the executions and the metrics of a design. */
import type { AnySystem } from '../../index.ts';
import {
  type Block,
  code,
  type Document,
  heading,
  lineBreak,
  list,
  paragraph,
  type Text,
  table,
  withTone,
} from '../../reports/page/document.ts';
import { formatSettings } from '../../reports/verdict/phrases.ts';
import type { CheckArguments } from '../arguments/check-arguments.ts';
import type { NamedSystem } from '../arguments/system-argument.ts';
import type { Io } from '../io.ts';
import { callGraphFigure } from './call-graph.ts';
import { type Caveats, caveatsOf } from './caveats.ts';
import { collapsedList, executionsOf } from './executions.ts';
import type { Guarantees } from './guarantees.ts';
import { metricsBlocks } from './metrics.ts';
import { sampleOf } from './samples.ts';
import { type ScenarioRun, scenarioBlocks } from './scenario-table.ts';
import { type Cell, guaranteeTable, type Row, verdictClauses } from './table.ts';

export interface Review {
  readonly subject: NamedSystem;
  readonly guarantees: Guarantees;
  readonly runs?: readonly ScenarioRun[];
  readonly flags: CheckArguments;
  /** The command that writes the review. */
  readonly command: string;
}

export async function reviewDocument(review: Review, io: Io): Promise<Document> {
  const { subject, guarantees, flags, command } = review;
  const system = subject.system as AnySystem;
  const samples = guarantees.variants.map((variant) => {
    const set = { ...flags.set, ...variant.settings };
    return { ...sampleOf(subject, set), variant, set };
  });
  const { violations, success, traces } = executionsOf(subject, guarantees, samples, io);
  const caveats = caveatsOf(guarantees, subject);
  return {
    title: `Design review: ${system.name}`,
    blocks: [
      paragraph(
        [
          'Verdict: ',
          verdictClauses(guarantees).map(({ verdict, text }, at) => [
            at === 0 ? '' : '; ',
            withTone(verdict, text),
          ]),
          '.',
        ],
        'lead',
      ),
      ...(system.description === undefined ? [] : [paragraph(system.description)]),
      heading('Guarantees'),
      ...guaranteeBlocks(guarantees),
      ...scenarioBlocks(subject, review.runs ?? []),
      heading('Who calls whom'),
      await callGraphFigure(system, guarantees, flags.set ?? {}, traces),
      ...(violations.length === 0 ? [] : [heading('Violations'), ...violations]),
      heading('Assumptions'),
      ...assumptionBlocks(caveats),
      heading('Never exercised'),
      ...coverageBlocks(caveats),
      heading('A successful execution'),
      ...success,
      heading('Metrics'),
      ...metricsBlocks(subject, samples, io),
    ],
    footer: ['Written by ', code(command), '.'],
  };
}

function guaranteeBlocks(guarantees: Guarantees): readonly Block[] {
  const { bounds, heads, rows, notes } = guaranteeTable(guarantees);
  if (rows.length === 0) return [paragraph('The design declares no property.')];
  const hasVariants = guarantees.variants.length > 1;
  const [first] = guarantees.variants;
  const { parameters = {} } = first?.columns.at(-1)?.searches.at(-1)?.response.result ?? {};
  const shared = Object.entries(parameters).filter(([name]) => !(name in (first?.settings ?? {})));
  const columns = heads.map((head, at) => ({
    head: typeset(head.join(', ')),
    cell: ({ cells }: Row) => cellText(cells[at] as Cell),
  }));
  const name = hasVariants
    ? { head: 'property and variant', cell: ({ variant }: Row) => code(variant) }
    : { head: 'property', cell: ({ property }: Row) => property };
  const facts: readonly (readonly [string, string])[] = [
    ['Other bounds', typeset(bounds.join(', '))],
    ['Parameters', formatSettings(Object.fromEntries(shared))],
  ];
  return [
    table('Guarantees', rows, [name, ...columns], {
      ...(hasVariants && { groupOf: ({ property }: Row) => property }),
    }),
    ...notes.map((note, at) => paragraph(`[${at + 1}] ${sentence(note)}`)),
    paragraph(
      [
        'A property holds if no execution within the bounds violates it. That says nothing about more faults.',
        ...facts.filter(([, text]) => text !== '').map(([label, text]) => ` ${label}: ${text}.`),
      ],
      'note',
    ),
  ];
}

function cellText({ verdict, text, bounds, notes }: Cell): Text {
  return [
    withTone(verdict ?? 'note', text),
    ...notes.map((number) => withTone('note', ` [${number}]`)),
    ...(bounds.length === 0 ? [] : [lineBreak, withTone('note', typeset(bounds.join(', ')))]),
  ];
}

/** A bound stays on one line. */
const typeset = (bounds: string): string => bounds.replaceAll(' <= ', '\u00a0≤\u00a0');

/** Only these first words are surely no name of the user's. */
const sentence = (text: string): string =>
  text
    .replace(
      /^(the|with|a (?:request|hash|counterexample|timer)|outside a|this|these|also|nothing|whether|untested:|fair|call level:) /,
      (word) => word.charAt(0).toUpperCase() + word.slice(1),
    )
    .replace(/(?<!\.)$/, '.');

function assumptionBlocks({
  missed,
  assumptions,
  limits,
  remarks,
  fairness,
}: Caveats): readonly Block[] {
  const all = [...assumptions, ...limits, ...remarks];
  return [
    ...(all.length > 0 ? [list(all.map(sentence))] : []),
    ...(missed.length > 0
      ? [paragraph('The proofs can miss a bug that needs one of these:'), list(missed)]
      : []),
    ...(all.length + missed.length === 0
      ? [paragraph('Nothing is assumed beyond the bounds of the table.')]
      : []),
    ...collapsedList('The rules of fairness', fairness),
  ];
}

function coverageBlocks({ unexercised, uncovered, isUncovered }: Caveats): readonly Block[] {
  const unknown = `This is not known${isUncovered ? '' : ` with ${uncovered.join(', nor with ')}`}, since it takes a complete search of the calls that ends in a proof.`;
  const nothing =
    'Nothing: in some execution each operation succeeds, each workflow and job completes, and each proved property applies. A component may have unused operations.';
  return [
    ...(unexercised.length > 0 ? [list(unexercised.map(sentence))] : []),
    ...(unexercised.length > 0 || isUncovered ? [] : [paragraph(nothing)]),
    ...(uncovered.length === 0 ? [] : [paragraph(unknown)]),
  ];
}
