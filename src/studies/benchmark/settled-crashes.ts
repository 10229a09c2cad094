/** The crashes that a system with one request survives: the sites crash together, and the others must settle. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { RunOptions } from '../../simulator/options.ts';
import type { Sites } from '../protocols/placement.ts';
import { amongAllSets, mostCrashesOf, omissionOf, type Survived, withNote } from './crash-sets.ts';
import type { Requests } from './deploy.ts';
import type { Moment, Trial } from './fault-trial.ts';
import { sendPointsOf } from './send-points.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';
import { momentsOf, sparingCaller } from './worst-faults.ts';

const crashTrial = (testbed: Testbed, down: Sites, moment: Moment, size = down.length): Trial =>
  runTrial(
    testbed,
    { kind: 'crashed', nodes: down.flat() },
    moment,
    Math.max(0, size - 1) * patienceMsOf(testbed),
  );

/** A server beside the caller replies at once, so the crash comes with the request. A caller that crashes makes it first. */
function earliestTrial(testbed: Testbed, down: Sites, moment: Moment): Trial {
  const isCallerDown = down.flat().includes(nodeOfAddress(testbed.callers[0] ?? ''));
  const faultMs = moment.requestMs + (isCallerDown ? 0.001 : 0);
  return crashTrial(testbed, down, { ...moment, faultMs });
}

/** The first sites crash at every moment of the request, with its caller up or down. Then all sets do after each of their sends, and at the start of each operation. */
export function settledRuns(
  { judge: _, ...testbed }: Testbed,
  domains: Sites,
  others: readonly Requests[],
): Survived {
  const moments = momentsOf(testbed);
  const abortSizes = new Set<number>();
  const settles = ({ waitMs, hasAbort }: Trial, size: number, abortsAnyway = false): boolean => {
    if (hasAbort && !abortsAnyway) abortSizes.add(size);
    return waitMs < Infinity;
  };
  const runs: RunOptions[] = [];
  for (let size = 1; size <= mostCrashesOf(testbed, domains); size++) {
    let last: Trial | undefined;
    const isSurvived = [sparingCaller(testbed, domains), domains].every((order) =>
      moments.every((moment) => {
        last = crashTrial(testbed, order.slice(0, size), moment, size);
        return settles(last, size);
      }),
    );
    if (!isSurvived || last === undefined) break;
    runs.push({ ...last.options, horizonMs: last.endMs + 1 });
  }
  // A system may settle only after the measured operation, so another counts only if it settles without a crash.
  const kinds = [{ name: '', testbed }, ...others].flatMap(({ name, testbed: own }) => {
    const { callers, operation, repeated } = own;
    const asking = { ...testbed, callers, operation, repeated };
    const [moment] = own === testbed ? moments : momentsOf(asking);
    const control = moment && earliestTrial(asking, [], moment);
    return moment && control && control.waitMs < Infinity
      ? [{ name, asking, moment, control }]
      : [];
  });
  const points = moments[0] ? sendPointsOf(testbed, moments[0]) : [];
  const survivesSends = (sites: Sites, size: number): boolean =>
    points
      .filter(({ crash }) => sites.flat().includes(crash.node))
      .every((point) => settles(crashTrial(testbed, sites, point, size), size));
  const survived = amongAllSets(testbed, domains, runs, (down) => {
    const spared = sparingCaller(testbed, down);
    return (
      kinds.every(({ asking, moment, control }) =>
        [down, sparingCaller(asking, down)].every((sites) =>
          settles(earliestTrial(asking, sites, moment), down.length, control.hasAbort),
        ),
      ) &&
      survivesSends(down, down.length) &&
      (spared.flat().length === down.flat().length || survivesSends(spared, down.length))
    );
  });
  const mayAbort = Math.min(...abortSizes) <= survived.runs.length;
  const omitted = others.filter(({ name }) => !kinds.some((kind) => kind.name === name));
  // Crashes that follow each other, each within a broadcast, can do more harm.
  const notes = [
    omissionOf(omitted),
    mayAbort && 'the request may abort',
    survived.runs.length > 1 && 'if together',
  ];
  return notes.reduce(withNote, survived);
}
