/** A deployment with what outlives its runs: the set-up, the ports that clients wait for, and the log of the present run. */
import type { Meter, MeteredInstance, MeterOutput } from '../model/system/meter.ts';
import type { RunWatch } from '../model/system/opaque-execution.ts';
import type { Nodes, View } from '../model/system/view.ts';
import { HttpMeter } from './activity/meter.ts';
import type { Observed } from './conditions.ts';
import { isWithin } from './data-progress.ts';
import type { Deployment } from './deployment.ts';
import { Journal } from './journal/journal.ts';
import { Auditor } from './judge/audit.ts';
import { perRegionalSettings } from './node/regional-settings.ts';
import { latePorts, runSetUp } from './start-up.ts';

export interface Limits {
  readonly startWithinMs: number;
  readonly timersUpToMs: number;
}

/** A timer that is armed so soon after an operation may still be its doing. */
const aftermathMs = 1000;

export class TestBed {
  readonly deployment: Deployment;
  readonly nodes: Nodes;
  readonly auditor: Auditor;
  log = new Journal();
  readonly #limits: Limits;
  #meter: HttpMeter | undefined;
  readonly #setUp = perRegionalSettings(() => runSetUp(this.deployment));
  #latePorts: readonly string[] | undefined;

  /** `queries` are the names of the queries that each run must evaluate. */
  constructor(deployment: Deployment, queries: readonly string[], limits: Limits) {
    this.deployment = deployment;
    this.auditor = new Auditor(deployment.real, queries);
    this.#limits = limits;
    this.nodes = deployment.nodesWith({
      setUp: () => this.#setUp(),
      hasJumped: () => this.log.hasJumped,
      record: (...step) => {
        this.log.record(...step);
        this.#meter?.record(...step);
      },
    });
  }

  /** The meter of the next run. */
  meter(instance: MeteredInstance, output: MeterOutput): Meter {
    this.#meter = new HttpMeter(this.deployment, instance, output);
    return this.#meter;
  }

  /** Begins a run. `queriesOf` names the queries that a property reads, and `fieldsOf` the fields of modelled services. */
  watch(
    queriesOf: (property: string) => readonly string[],
    fieldsOf: (property: string, view: View) => readonly string[],
  ): RunWatch {
    const { startWithinMs, timersUpToMs } = this.#limits;
    const startMs = this.#setUp();
    this.#latePorts ??= latePorts(this.deployment, startMs, startWithinMs);
    const { preparations, timeOfDayMs, epochMs } = this.deployment;
    const [ports, log] = [this.#latePorts, new Journal(startMs, preparations)];
    this.log = log;
    const hasStarted = (nowMs: number) =>
      nowMs >= startWithinMs || ports.every((port) => log.ports.has(port));
    return {
      unprepared: () => [...log.unprepared.keys()],
      startWithinMs,
      hasStarted,
      isReady: (nowMs) => log.unprepared.size === 0 && hasStarted(nowMs),
      terminationsEndAtMs: () => log.timers.faultsEndAt - startMs,
      clockOffsetMs: timeOfDayMs + startMs,
      operatedAtMs: () => Math.max(0, log.operatedAt - startMs),
      changedAtMs: () => log.changes.changedAt - startMs,
      takeWork: () => [...log.changes.takeWork()].map(([kind, at]) => [kind, at - startMs]),
      writeDigest: () => log.changes.digest.value,
      takePurges: () => log.changes.takePurges(),
      changeBetween: (before, after, property) =>
        log.changes.between(before as Observed, after as Observed, queriesOf(property)),
      noteState: (ms, view) =>
        log.progress.recordModels(startMs + ms, () => this.deployment.statesOf(view())),
      changesSince: (ms) => log.progress.changesSince(startMs + ms, epochMs),
      doubtAboutStuck({ properties, view, fromMs, untilMs, backgroundData }) {
        const queries = properties.flatMap(queriesOf);
        const fields = properties.flatMap((property) => fieldsOf(property, view));
        const data = log.progress.advancingData(
          { from: startMs + fromMs, until: startMs + untilMs, epochMs },
          backgroundData,
          (node, name) =>
            node.kind === 'gateway'
              ? isWithin(`${node.name} ${name}`, fields)
              : log.changes.isRead(queries, node, name),
        );
        return (
          data &&
          `"${properties[0]}" is still false when polls begin to be skipped, but data keeps changing (${data}); set settleWithinMs to the time that the work may take`
        );
      },
      timersUnfiredSince: (sinceMs, armedMs) =>
        log.timers
          .unfiredSince(startMs + sinceMs, startMs + armedMs)
          .map(({ key, dueAt }) => ({ key, dueAtMs: dueAt - startMs })),
      timersSoFar: () => log.timers.activity(),
      setJumped(hasJumped) {
        log.hasJumped = hasJumped;
      },
      awaitsWork: (nowMs, disturbedUntilMs) =>
        log.timers.awaits(
          startMs + nowMs,
          startMs + disturbedUntilMs + aftermathMs,
          timersUpToMs,
          true,
        ),
      awaitsTimer(nowMs, disturbedUntilMs) {
        const [now, busyUntil] = [startMs + nowMs, log.operatedAt + aftermathMs];
        const armedUntil = Math.max(startMs + disturbedUntilMs, busyUntil);
        return (
          log.unprepared.size > 0 ||
          now < busyUntil ||
          log.timers.awaits(now, armedUntil, timersUpToMs)
        );
      },
    };
  }
}
