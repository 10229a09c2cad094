/** The stages of a check, and the bounds within which they prove something. */
import { isSafetyClaim } from '../../checker/config.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import type { StageResult, Verification } from '../../verify/index.ts';
import { type Entry, pluralize } from './phrases.ts';
import type { CheckPrinter } from './repeated-check.ts';

/** Summarises a stage: `holds: 3 acceptors, 2 ballots (13,606 states; safety only; reaches a decision)`. */
export function stageSummary(stage: StageResult, verdictText: string = stage.verdict): string {
  const { description, verdict, distinct, safetyOnly, reached } = stage;
  const milestones = (isReached: boolean) =>
    Object.keys(reached).filter((name) => reached[name] === isReached);
  const notes = [
    pluralize(distinct, 'state'),
    safetyOnly === true && 'safety properties only',
    milestones(true).length > 0 && `reaches ${joinWithAnd(milestones(true))}`,
    verdict === 'unknown' &&
      milestones(false).length > 0 &&
      `did not reach ${joinWithAnd(milestones(false))}`,
  ];
  return `${verdictText}: ${description} (${notes.filter(Boolean).join('; ')})`;
}

/** Why there are stages. `hasStages` says whether the system declares them. */
export function stagesTitle({ result }: Pick<Verification, 'result'>, hasStages: boolean): string {
  return result.properties.some(({ foundWithin }) => foundWithin)
    ? 'The search of this configuration did not finish. Within smaller bounds:'
    : `${hasStages ? 'The default' : 'This'} configuration is too large to search. Within smaller bounds:`;
}

/** Whether the safety properties of a protocol hold in its whole scope, while another property is open. */
export function provesOnlySafety({ properties, calls }: Verification['result']): boolean {
  const claims = properties.filter(isSafetyClaim);
  const holds = ({ verdict }: (typeof properties)[number]) => verdict === 'holds';
  return (
    calls === undefined && claims.length > 0 && claims.every(holds) && !properties.every(holds)
  );
}

/** The largest of the rising bounds within which an unfinished check has proved the safety properties. */
export function boundedProofs({
  result,
  stages = [],
}: Pick<Verification, 'result' | 'stages'>): readonly StageResult[] {
  if (
    result.verdict !== 'unknown' ||
    result.calls ||
    !result.properties.some(({ provedWithin }) => provedWithin)
  )
    return [];
  return stages.filter(
    ({ verdict, scope }) => verdict === 'holds' && scope?.timeouts !== undefined,
  );
}

/** Each bounded proof with the check that repeats it. */
export function proofEntries(
  proofs: readonly StageResult[],
  print: CheckPrinter,
): readonly Entry[] {
  return proofs.flatMap((proof, at): readonly Entry[] => {
    const { description, distinct, properties } = proof;
    const names =
      properties.length > 2
        ? `${properties.length} safety properties`
        : joinWithAnd(properties.map((name) => `"${name}"`));
    return [
      [
        at === 0 ? 'Proved' : 'and',
        `${at === 0 ? `${names} ` : ''}with ${description} (${pluralize(distinct, 'state')})`,
      ],
      ['', print(proof), 'command'],
    ];
  });
}
