/**
 * The comparison: it measures runs, checks properties, compares each result with its claim, and writes the
 * pages.
 */

import { suggestion, UserMistake } from '../model/data/errors.ts';
import { validateOptions } from '../model/data/fields.ts';
import { incidentSystem } from '../patterns/incidents/system.ts';
import { commitProtocols } from '../protocols/commit/commit-protocols.ts';
import type { CommitProtocol } from '../protocols/commit/contract.ts';
import { twoPhaseCommit } from '../protocols/commit/two-phase-commit/system.ts';
import { paxos } from '../protocols/consensus/paxos/system.ts';
import { raft } from '../protocols/logs/raft/system.ts';
import { calledAs } from '../reports/page/called-as.ts';
import { type Cell, grouped } from '../reports/page/cells.ts';
import type { FigureOptions } from '../reports/page/figure-options.ts';
import type { WrittenFile } from '../reports/page/files-beside.ts';
import { alertStudy, alertStudyParts } from './alerts/alert-study.ts';
import {
  type ClaimRow,
  checkClaims,
  claimCells,
  claimCount,
  type ShownClaim,
} from './commit/claim-table.ts';
import {
  type MatrixCell,
  matrixCells,
  measureMatrix,
  type ShownCell,
} from './commit/fault-matrix.ts';
import { matrixPage } from './commit/matrix-page.ts';
import { compareTwoPhase, twoPhaseParts } from './commit/two-phase-comparison.ts';
import type { CompareOptions, Comparison, ComparisonData } from './comparison.ts';
import { type CommitHooks, withFrontPage } from './front/start-pages.ts';
import { incidentFigures, incidentNames, incidentParts } from './incidents/incident-figures.ts';
import { latencyFigures, latencyParts } from './latency/latency-figures.ts';
import { orchestratorFigures, orchestratorParts } from './orchestrators/orchestrator-figures.ts';
import { assumptionsFrom } from './orders/assumptions.ts';
import { orderFigures, orderParts } from './orders/order-figures.ts';
import { duelFigures, duelParts } from './paxos/duel-figures.ts';
import { electionFigures, electionParts } from './raft/election-figures.ts';
import { resilienceFigures, resilienceParts } from './resilience/resilience-figures.ts';

/**
 * Compares the results of runs and checks with their claims. The same options give the same bytes.
 *
 *     const { pages, isEqual } = await compare({ quick: true })
 */
export async function compare(options: CompareOptions = {}): Promise<Comparison> {
  validateOptions('compare', options, {
    systems: true,
    quick: true,
    seed: true,
    participants: true,
    maxStates: true,
    assumptions: true,
    incidents: true,
    progress: true,
    frontPage: true,
    elsewhere: true,
    doneElsewhere: true,
    explorer: true,
    early: true,
  });
  if (options.frontPage !== true) return compareSystems(options);
  if (options.systems !== undefined)
    throw new UserMistake('the front page is about all systems; leave out `systems`');
  return withFrontPage(options, compareSystems);
}

async function compareSystems(
  options: CompareOptions,
  { twoPhaseFile = commitPages.first, measured }: CommitHooks = {},
): Promise<Comparison> {
  const { quick = false, seed = 1, participants = 2, maxStates, progress = () => {} } = options;
  const { assumptions = {}, explorer = false, incidents } = options;
  const protocols = chosen(options.systems);
  refuseAssumptions(options);
  const [hasMatrix, hasFirstPage] = [
    protocols.length > 0,
    isAsked(twoPhaseCommit, options.systems),
  ];
  const asked = figurePages.filter(({ name }) => options.systems?.includes(name) === true);
  const parts =
    (hasFirstPage ? twoPhaseParts : 0) +
    (hasMatrix ? protocols.length + (quick ? 0 : claimCount(protocols)) + 1 : 0) +
    asked.reduce((sum, { parts: own }) => sum + partsOf(own, options), 0);
  let done = 0;
  const report = (what: string, isNew: boolean): void =>
    progress({ what, done: isNew ? done++ : done - 1, of: parts });

  const first = hasFirstPage
    ? await compareTwoPhase({
        quick,
        seed,
        participants,
        maxStates,
        hasMatrix: true,
        explored: explorer ? [twoPhaseCommit.name] : [],
        progress: report,
      })
    : undefined;
  const seeds = quick ? 3 : 20;
  const matrix = measureMatrix(protocols, seeds, (title) => report(`faults of ${title}`, true));
  const resultOf = (claims: readonly ShownClaim[], figures: readonly (FigurePage & Figures)[]) => {
    const cells = [
      ...(first?.cells ?? []),
      ...matrixCells(matrix),
      ...claimCells(claims),
      ...figures.flatMap((one) => one.cells),
    ];
    const data: ComparisonData = {
      counterpoint: 'comparison',
      version: 2,
      ...(options.systems && { systems: options.systems }),
      seed,
      quick,
      participants,
      ...first?.data,
      matrix: matrix.map(withoutRuns),
      claims: claims.map(withoutReplay),
      ...Object.fromEntries(figures.map((one) => [one.key, one.data])),
      cells,
    };
    return { data, cells, isEqual: cells.every(({ isEqual }) => isEqual) };
  };
  await measured?.({
    ...{ ...resultOf([], []), files: [] },
    explored: explorer && first !== undefined ? [twoPhaseCommit.name] : [],
    pages: first === undefined ? [] : [{ file: twoPhaseFile, html: first.html }],
  });
  const claims = quick
    ? []
    : checkClaims(protocols, maxStates, (what, distinct) =>
        report(
          distinct === undefined ? what : `${what}: ${grouped(distinct)} states`,
          distinct === undefined,
        ),
      );
  if (hasMatrix) report('pictures and pages', true);
  const figures: (FigurePage & Figures)[] = [];
  for (const one of asked)
    figures.push({
      ...one,
      ...(await one.make({ quick, seed, assumptions, scenarios: incidents, progress: report })),
    });
  const documents = [
    ...(first === undefined ? [] : [first.html]),
    ...(hasMatrix
      ? [
          matrixPage({
            ...{ cells: matrix, claims, seeds, command: commandOf(options), hasExplorer: explorer },
            ...(first === undefined ? {} : { twoPhaseFile }),
          }),
        ]
      : []),
    ...figures.map(({ html }) => html),
  ];
  const pages = pagesOf(options.systems).map((file, index) => ({
    file: index === 0 && first !== undefined ? twoPhaseFile : file,
    html: documents[index] as string,
  }));
  progress({ what: 'done', done: parts, of: parts });
  return {
    ...resultOf(claims, figures),
    pages,
    files: figures.flatMap((one) => one.files ?? []),
    explored: explorer ? [...new Set(matrix.map(({ system }) => system))] : [],
  };
}

/** Refuses wrong assumptions and incidents before any work. */
function refuseAssumptions({
  assumptions = {},
  systems = [],
  incidents = [],
}: CompareOptions): void {
  for (const one of incidents) {
    if (!systems.includes(incidentSystem.name))
      throw new UserMistake(`"${one}" is an incident; add "incidents" to the systems`);
    if (!incidentNames.includes(one))
      throw new UserMistake(`there is no incident "${one}"${suggestion(one, incidentNames)}`);
  }
  const [name] = Object.keys(assumptions);
  if (name !== undefined && !systems.includes('orders'))
    throw new UserMistake(`${name} is an assumption of "orders" only; write: compare orders`);
  assumptionsFrom(assumptions);
}

function withoutRuns({ shown: _, ...cell }: ShownCell): MatrixCell {
  return cell;
}

function withoutReplay({ told: _, ...row }: ShownClaim): ClaimRow {
  return row;
}

const commitPages = { first: 'index.html', matrix: 'fault-matrix.html' } as const;

interface Figures {
  readonly html: string;
  readonly data: object;
  readonly cells: readonly Cell[];
  readonly files?: readonly WrittenFile[];
}

interface PageOptions extends FigureOptions {
  readonly assumptions?: Readonly<Record<string, unknown>>;
  readonly scenarios: readonly string[] | undefined;
}

/** A page of figures beside published ones, written if its name was selected. */
interface FigurePage {
  readonly name: string;
  readonly file: string;
  /** The field of the comparison's data that holds its data. */
  readonly key:
    | 'elections'
    | 'duels'
    | 'incidents'
    | 'latency'
    | 'orders'
    | 'orchestrators'
    | 'alerts'
    | 'resilience';
  readonly parts: number | ((scenarios: readonly string[] | undefined) => number);
  readonly make: (options: PageOptions) => Figures | Promise<Figures>;
}

const partsOf = (parts: FigurePage['parts'], { incidents }: CompareOptions): number =>
  typeof parts === 'number' ? parts : parts(incidents);

const figurePages: readonly FigurePage[] = [
  {
    ...{ name: raft.name, file: 'elections.html', key: 'elections' },
    ...{ parts: electionParts, make: electionFigures },
  },
  {
    ...{ name: paxos.name, file: 'duels.html', key: 'duels' },
    ...{ parts: duelParts, make: duelFigures },
  },
  {
    ...{ name: incidentSystem.name, file: 'incidents.html', key: 'incidents' },
    ...{ parts: incidentParts, make: incidentFigures },
  },
  {
    ...{ name: 'latency', file: 'latency.html', key: 'latency' },
    ...{ parts: latencyParts, make: latencyFigures },
  },
  {
    ...{ name: 'orders', file: 'orders.html', key: 'orders' },
    ...{ parts: orderParts, make: orderFigures },
  },
  {
    ...{ name: 'orchestrators', file: 'orchestrators.html', key: 'orchestrators' },
    ...{ parts: orchestratorParts, make: orchestratorFigures },
  },
  {
    ...{ name: 'alerts', file: 'alerts.html', key: 'alerts' },
    ...{ parts: alertStudyParts, make: alertStudy },
  },
  {
    ...{ name: 'resilience', file: 'resilience.html', key: 'resilience' },
    ...{ parts: resilienceParts, make: resilienceFigures },
  },
];

const ofSystems: readonly string[] = [raft.name, paxos.name, incidentSystem.name];

/** Studies that are about no single system, so that nothing stands beside them. */
export const loneStudies: readonly string[] = figurePages
  .map(({ name }) => name)
  .filter((name) => !ofSystems.includes(name));

/** The files of the pages that these systems write; the first is the start page. */
export function pagesOf(systems: readonly string[] | undefined): readonly string[] {
  const hasMatrix = chosen(systems).length > 0;
  return [
    ...(hasMatrix ? [commitPages.first] : []),
    ...(isAsked(twoPhaseCommit, systems) ? [commitPages.matrix] : []),
    ...figurePages.filter(({ name }) => systems?.includes(name) === true).map(({ file }) => file),
  ];
}

/** Whether the system was selected; without a selection, every default one is. */
function isAsked(
  { name }: { readonly name: string },
  systems: readonly string[] = [name],
): boolean {
  return systems.includes(name);
}

/** The commit protocols with claims, or those of the systems named. */
function chosen(systems: readonly string[] | undefined): readonly CommitProtocol[] {
  if (systems === undefined) return commitProtocols;
  const known = [
    ...new Set(commitProtocols.map(({ system }) => system.name)),
    ...figurePages.map(({ name }) => name),
  ];
  for (const name of systems)
    if (!known.includes(name)) {
      const others = suggestion(name, known) || ` with, only for ${known.join(', ')}`;
      throw new UserMistake(`there are no claims to compare "${name}"${others}`);
    }
  return commitProtocols.filter(({ system }) => systems.includes(system.name));
}

function commandOf({ systems = [], quick = false }: CompareOptions): string {
  return [calledAs, 'compare', ...systems, ...(quick ? ['--quick'] : [])].join(' ');
}
