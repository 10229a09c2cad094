/** The output of a staged check: the bounds that it proved, and what it sampled beyond them. */
import type { Sampling } from '../../checker/walks/sampling.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import type { StageResult } from '../../verify/index.ts';
import { shellCommand } from '../arguments/arguments.ts';
import type { CheckResponse } from '../arguments/check-request.ts';
import type { Io } from '../io.ts';
import { pluralize } from './formatting.ts';
import { paint, paintVerdict, wrapText } from './layout.ts';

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

export function stagesText(
  { stages = [], sampling }: CheckResponse,
  specifier: string,
  io: Io,
): string {
  const lines = stages.flatMap((stage, index) => {
    const command = `${io.commandName} ${shellCommand(['check', specifier, ...stageArguments(stage)])}`;
    return [
      wrapText(`${index + 1}. ${stageSummary(stage, io.hasColour)}`, io.width, 2, 5),
      `     ${paint('dim', command, io.hasColour)}\n`,
    ];
  });
  const title = 'The default configuration is too large to search. Within smaller bounds:';
  return [
    ...(lines.length === 0 ? [] : ['\n', wrapText(title, io.width), ...lines]),
    ...(sampling === undefined
      ? []
      : ['\n', wrapText(samplingSummary(sampling, stages.length > 0), io.width)]),
  ].join('');
}

function samplingSummary(
  { deviations, walks, reached, foundBy }: Sampling,
  followsStages: boolean,
): string {
  const configuration = `${followsStages ? 'the default' : 'this'} configuration`;
  if (foundBy !== undefined)
    return `The violation was found in ${configuration} by ${foundBy === 'walks' ? 'a random walk' : 'a deviation-bounded search'}.`;
  const deviationsClause =
    deviations === undefined
      ? ''
      : ` in any execution of ${deviations.steps} steps with at most ${pluralize(deviations.count, 'deviation')} from the normal schedule, nor`;
  const milestones = reached.length === 0 ? '' : ` These executions reach ${joinWithAnd(reached)}.`;
  return `Within the bounds of ${configuration}, no safety property was violated${deviationsClause} in ${pluralize(walks.count, 'random walk')} (${pluralize(walks.steps, 'step')}).${milestones} Sampling proves nothing; fuzz tries more.`;
}
