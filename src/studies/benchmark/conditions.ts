/** The conditions of a comparison in words, and what is not equal between the systems. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { describeDeployment } from '../protocols/deployment.ts';
import type { Caveat } from './caveats.ts';
import { type BenchmarkData, type FigureRow, isMeasured } from './columns.ts';
import type { Measurement } from './measurement.ts';

export function situationOf({
  deployment,
  faults,
  workload,
  rows,
}: BenchmarkData<FigureRow>): string {
  const [mix, ...others] = new Set(rows.filter(isMeasured).map(mixText));
  const added = [
    faults && `the faults ${faults}`,
    workload &&
      `the mix of ${workload}${mix && others.length === 0 ? ` (${mix})` : ''}, but not its timing`,
  ].filter(Boolean);
  // Papers usually count a round trip from the client to the leader, which takes no time here.
  const isBeside =
    deployment.regions.length < 2 &&
    rows
      .filter(isMeasured)
      .some(
        ({ sites, caller }) => !sites.some(({ nodes }) => nodes.includes(nodeOfAddress(caller))),
      );
  const isMoved = rows
    .filter(isMeasured)
    .some(({ caveats }) => caveats.some(({ kind }) => kind === 'mixEntry'));
  // Servers of one role can differ, as by their votes, and no trial tells which region each should have.
  const order =
    new Set(deployment.regions).size > 1 ? ' Regions follow declared order, leader first.' : '';
  const host = isMoved ? 'the server that they ask most' : 'the leader or first node';
  return `${describeDeployment(deployment)}${added.length === 0 ? '' : `; latency with ${added.join(' and ')}`}.${isBeside ? ` Clients share the machine of ${host}.` : ''}${order}`;
}

const mixText = ({ mix }: Measurement): string =>
  mix.map(({ percent, operation }) => `${percent}\u00a0% ${operation}`).join(', ');

export const namesOf = (rows: readonly FigureRow[]): string =>
  new Intl.ListFormat('en-GB').format(rows.map(({ system }) => system));

/** The caveats which say that a setting of the user may not have had its effect, or that a figure holds for one time only. */
const urgentKinds: readonly Caveat['kind'][] = [
  'size',
  'resized',
  'guessedSize',
  'layout',
  'mixEntry',
  'inStep',
  'ownKeys',
  'intermittentCrash',
  'unevenHomes',
  'oneServer',
  'inertFaults',
  'reliable',
  'onePhase',
  'settlesAtOnePhase',
  'startUp',
];

/** `isBrief` keeps only the urgent caveats. */
export function inequalitiesOf(
  { rows }: BenchmarkData<FigureRow>,
  isBrief = false,
): readonly string[] {
  const measured = rows.filter(isMeasured);
  const operations = [...new Set(measured.map(({ operation }) => operation))].map(
    (name) => `${name} in ${namesOf(measured.filter(({ operation }) => operation === name))}`,
  );
  const mixes = new Set(measured.map(mixText));
  const textsOf = (row: FigureRow): readonly string[] => [
    ...(isMeasured(row) && mixes.size > 1 ? [`takes ${mixText(row) || row.operation}.`] : []),
    ...row.lacks.map((name) => `has no parameter ${name}.`),
    ...(isMeasured(row)
      ? row.caveats
          .filter(({ kind }) => !isBrief || urgentKinds.includes(kind))
          .map(({ text }) => text)
      : isBrief
        ? []
        : [`is not measured: ${row.reason}.`]),
  ];
  return [
    ...(operations.length > 1 ? [`The operations differ: ${operations.join('; ')}.`] : []),
    ...grouped(rows, textsOf),
  ];
}

/** Gives each predicate the systems that share it as its subject. */
export function grouped<TRow extends FigureRow>(
  rows: readonly TRow[],
  textsOf: (row: TRow) => readonly string[],
): readonly string[] {
  return [...new Set(rows.flatMap(textsOf))].map((text) => {
    const subjects = rows.filter((row) => textsOf(row).includes(text));
    return `${subjects.length > 1 ? 'Each of ' : ''}${namesOf(subjects)} ${text}`;
  });
}
