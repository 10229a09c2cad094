/** The runs for latency without load, in which one request is made at a time. */
import type { Schedule } from '../../model/situation/faults.ts';
import { type AddedFaults, hasFaults } from './added-faults.ts';
import type { Budget } from './budget.ts';
import { countWork } from './count-work.ts';
import { endMsOf, lastingSchedules } from './lasting-faults.ts';
import { type Pause, pauseAfterLoss } from './pause-after-loss.ts';
import { placeClients } from './place-clients.ts';
import { atRandomPhase, missedTimerMs } from './running-timers.ts';
import { gapMsOf, lapOf, type Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

type Requests = readonly TimedRequest[];

/** A request that arrives while the last one still waits for a timer would begin just after it, and wait a whole period. */
export function idleSpacingMs({ judge: _, fired: __, ...testbed }: Testbed): number {
  return Math.max(gapMsOf(testbed), 2 * countWork(testbed, 5, testbed.seeds[0] ?? 1).timerWaitMs);
}

/** `pauseMs` is the pause after a loss, if shorter runs have chosen it. */
export function sampleIdle(
  testbed: Testbed,
  budget: Budget,
  faults: AddedFaults,
  pauseMs?: number,
) {
  const placements = placeClients(testbed, 1);
  const runs = Math.min(
    budget.least ? budget.runs : testbed.seeds.length,
    Math.ceil(budget.requests / 20),
  );
  const [first = testbed] = placements;
  // Every client gets as many turns, so that no region weighs more.
  const lap = lapOf(first);
  // Added faults must meet runs of the same length in all systems.
  const turns = hasFaults(faults) ? 1 : placements.length;
  // Each placement draws the same operations, so a mix needs all its draws in each.
  const share = budget.requests / runs / (testbed.mix ? 1 : turns);
  const perRun = lap * Math.ceil(Math.max(share, budget.least ?? 0) / lap);
  const gapMs = idleSpacingMs(testbed);
  // Each gap is lengthened by up to as much again.
  const spanMs = 1.5 * gapMs * perRun;
  function* runsOf(added: AddedFaults, pauseMs: number, change = (placed: Testbed) => placed) {
    for (const seed of testbed.seeds.slice(0, runs))
      yield placements.flatMap((placed) =>
        timeRequests(atRandomPhase(change(placed), seed, spanMs), perRun, seed, added, {
          gapMs,
          pauseMs,
        }),
      );
  }
  const trialsOf = (added: Schedule, ms: number, { lossPercent } = testbed.deployment) =>
    runsOf(added, ms, ({ judge: _, fired: __, ...placed }) => ({
      ...placed,
      deployment: { ...placed.deployment, lossPercent },
    }));
  const choosePause = (measured: readonly Requests[]): Pause => {
    if (!hasLoss(measured)) return { ms: 0 };
    // A pause would seem to help by missing a fault that passes, so only the others take part in the choice.
    const [lasting = []] = lastingSchedules(testbed, faults, runMsOf(measured));
    const hasty = hasFaults(faults) ? [...trialsOf(lasting, 0)] : measured;
    if (!hasLoss(hasty)) return { ms: 0 };
    const others = lasting.filter(({ fault }) => fault !== 'loss');
    const lossless = [...trialsOf(others, 0, { ...testbed.deployment, lossPercent: 0 })];
    return pauseAfterLoss(testbed, lossless.flat(), hasty.flat(), (ms) => trialsOf(lasting, ms));
  };
  let replications = [...runsOf(faults, pauseMs ?? 0)];
  const pause = pauseMs === undefined ? choosePause(replications) : { ms: pauseMs };
  if (pause.ms > (pauseMs ?? 0)) replications = [...runsOf(faults, pause.ms)];
  const isWithin = (ms = 0): boolean => ms > 0 && ms < runMsOf(replications);
  const areTimed =
    typeof faults === 'string' ||
    faults.some((one) => isWithin(one.atMs) || isWithin(endMsOf(one)));
  return {
    replications,
    perRun,
    clients: first.callers.length,
    placements,
    missedTimerMs: missedTimerMs(testbed, runs, spanMs),
    pause,
    hasTimedFault: hasFaults(faults) && areTimed,
  };
}

const hasLoss = (runs: readonly Requests[]): boolean =>
  runs.flat().some(({ lossMs }) => lossMs !== undefined);

/** Added faults count from the end of the warm-up, which the phase of a run moves. */
const runMsOf = (runs: readonly Requests[]): number =>
  runs.flat().reduce((ms, { endMs, readyMs }) => Math.max(ms, endMs - readyMs), 0);
