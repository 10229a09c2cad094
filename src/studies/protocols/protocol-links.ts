/** The link targets of the protocol table's cells: a run in the explorer and, for commit protocols, a model check. */
import { commitProtocols } from '../../protocols/commit/commit-protocols.ts';
import type { Claim } from '../../protocols/commit/contract.ts';
import { explorerAddress } from '../../reports/page/explorer-link.ts';
import type { Run } from '../../simulator/options.ts';
import { checkAnchor } from '../commit/claim-table.ts';
import { candidates } from './candidates.ts';
import { portableRunFile } from './experiment.ts';
import type { MeasuredProtocols, RowRuns } from './measure-protocols.ts';

export type RowLinks = Readonly<Partial<Record<keyof RowRuns, string>>>;

/** For each row, the explorer addresses of its runs. */
export function runLinks({ runs }: MeasuredProtocols): readonly RowLinks[] {
  return candidates.map(({ system }, index) => {
    const addresses = new Map<Run, string>();
    const entries = Object.entries(runs[index] ?? {}).flatMap(([name, run]) => {
      if (run === undefined) return [];
      if (!addresses.has(run)) addresses.set(run, explorerAddress(portableRunFile(system, run)));
      return [[name, addresses.get(run)]];
    });
    return Object.fromEntries(entries);
  });
}

/** The checks on the fault matrix page that cover the same faults as the cells of this row. */
export function checkLinks(protocol: string): RowLinks {
  const { claims = [] } = commitProtocols.find(({ title }) => title === protocol) ?? {};
  const bound = (claim: Claim, fault: string): number => Number(claim.scope?.[fault] ?? 0);
  const crashClaims = claims.filter(
    (claim) => bound(claim, 'crashes') > 0 && !bound(claim, 'diskLosses'),
  );
  const claimsByCell = {
    leaderCrash: crashClaims[0],
    tolerated: crashClaims.toSorted((a, b) => bound(b, 'crashes') - bound(a, 'crashes'))[0],
    partition: claims.find((claim) => bound(claim, 'partitions') > 0),
  };
  return Object.fromEntries(
    Object.entries(claimsByCell).flatMap(([name, claim]) =>
      claim === undefined
        ? []
        : [[name, `fault-matrix.html#${checkAnchor(protocol, claims.indexOf(claim))}`]],
    ),
  );
}
