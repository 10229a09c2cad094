/** The output of a staged check: the bounds that it proved, and what it sampled beyond them. */

import type { Sampling } from '../../checker/walks/sampling.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import type { StageResult, Verification } from '../../verify/index.ts';
import { shellCommand } from '../arguments/arguments.ts';
import type { CheckResponse } from '../arguments/check-request.ts';
import type { CheckDetails } from './check-details.ts';
import { pluralize } from './formatting.ts';
import { paint, paintVerdict, wrapText } from './layout.ts';
import type { Entry } from './summary.ts';

/** Summarises a stage: `holds: 3 acceptors, 2 ballots (13,606 states; safety only; reaches a decision)`. */
export function stageSummary(stage: StageResult, hasColour = false): string {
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
  return `${paintVerdict(verdict, verdict, hasColour)}: ${description} (${notes.filter(Boolean).join('; ')})`;
}

/** The command-line arguments that re-run the check of this stage. */
function stageArguments({
  parameters = {},
  scope = {},
  timing,
  safetyOnly,
  skip,
}: StageResult): string[] {
  const pairs = (flag: string, values: object): string[] => {
    const assignments = Object.entries(values).map(([name, value]) => `${name}=${value}`);
    return assignments.length === 0 ? [] : [flag, ...assignments];
  };
  return [
    ...(timing === undefined ? [] : ['--timing', timing]),
    ...pairs('--set', parameters),
    ...pairs('--scope', scope),
    ...(safetyOnly === true ? ['--safety-only'] : []),
    ...(skip === undefined ? [] : ['--skip', ...skip]),
  ];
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

/** Each bounded proof with the command that repeats it or, without a command, with the options of `toHold`. */
export function proofEntries(
  proofs: readonly StageResult[],
  commandWith?: CheckDetails['commandWith'],
): readonly Entry[] {
  return proofs.flatMap((proof, at): readonly Entry[] => {
    const { description, distinct, properties, scope = {}, skip } = proof;
    const names =
      properties.length > 2
        ? `${properties.length} safety properties`
        : joinWithAnd(properties.map((name) => `"${name}"`));
    const bounds = Object.entries(scope).map(([name, value]) => `${name}: ${value}`);
    const options = `{ safetyOnly: true, scope: { ${bounds.join(', ')} }${skip ? `, properties: ${JSON.stringify(properties)}` : ''} }`;
    return [
      [
        at === 0 ? 'Proved' : 'and',
        `${at === 0 ? `${names} ` : ''}with ${description} (${pluralize(distinct, 'state')})`,
      ],
      ['', commandWith?.({ ...proof, scope }) ?? `options: ${options}`, 'command'],
    ];
  });
}

const stuckMeaning =
  ' A run is stuck if the system is not `settled`, makes no progress, and `blocked` gives no reason. --safety-only leaves that out.';

export function stagesText(
  response: CheckResponse,
  { typed, commandWith, hasStages, io }: CheckDetails,
): string {
  const { stages = [], sampling, fuzzing } = response;
  const inSummary = boundedProofs(response);
  const lines = stages
    .filter(
      (stage) =>
        inSummary.length === 0 || (stage.verdict === 'holds' && !inSummary.includes(stage)),
    )
    .flatMap((stage, index) => {
      // Rising bounds also follow a search with the user's options.
      const command =
        !hasStages && stage.scope?.timeouts !== undefined
          ? commandWith({ ...stage, scope: stage.scope })
          : `${io.commandName} ${shellCommand(['check', typed, ...stageArguments(stage)])}`;
      return [
        wrapText(`${index + 1}. ${stageSummary(stage, io.hasColour)}`, io.width, 2, 5),
        `     ${paint('dim', command, io.hasColour)}\n`,
      ];
    });
  const title = response.result.properties.some(({ foundWithin }) => foundWithin)
    ? 'The search of this configuration did not finish. Within smaller bounds:'
    : `${hasStages ? 'The default' : 'This'} configuration is too large to search. Within smaller bounds:`;
  const configuration = `${hasStages && stages.length > 0 ? 'the default' : 'this'} configuration`;
  const samples =
    fuzzing?.violated !== undefined
      ? `The violation was found in ${configuration} by fuzzing, in run ${fuzzing.runs}.${fuzzing.violated === 'stuck' ? stuckMeaning : ''}`
      : [
          sampling && samplingSummary(sampling, configuration),
          fuzzing &&
            `Fuzzing found no violation within the bounds in ${pluralize(fuzzing.runs, 'run')} (${pluralize(fuzzing.steps, 'step')}).`,
          (sampling ?? fuzzing) &&
            sampling?.foundBy === undefined &&
            'Sampling proves nothing; fuzz tries more.',
        ]
          .filter(Boolean)
          .join(' ');
  return [
    ...(lines.length === 0 ? [] : ['\n', wrapText(title, io.width), ...lines]),
    ...(samples === '' ? [] : ['\n', wrapText(samples, io.width)]),
  ].join('');
}

function samplingSummary(
  { deviations, walks, reached, foundBy }: Sampling,
  configuration: string,
): string {
  if (foundBy !== undefined)
    return `The violation was found in ${configuration} by ${foundBy === 'walks' ? 'a random walk' : 'a deviation-bounded search'}.`;
  const deviationsClause =
    deviations === undefined
      ? ''
      : ` in any execution of ${deviations.steps} steps with at most ${pluralize(deviations.count, 'deviation')} from the normal schedule, nor`;
  const milestones = reached.length === 0 ? '' : ` These executions reach ${joinWithAnd(reached)}.`;
  return `Within the bounds of ${configuration}, no safety property was violated${deviationsClause} in ${pluralize(walks.count, 'random walk')} (${pluralize(walks.steps, 'step')}).${milestones}`;
}
