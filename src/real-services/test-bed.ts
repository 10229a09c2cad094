/** A deployment with what outlives its runs: the set-up, the ports that clients wait for, and the journal of the present run. */
import type { Meter, MeteredInstance, MeterOutput } from '../model/system/meter.ts';
import type { Nodes } from '../model/system/view.ts';
import { HttpMeter } from './activity/meter.ts';
import type { Deployment } from './deployment.ts';
import { Journal } from './journal/journal.ts';
import { Auditor } from './judge/audit.ts';
import { type Limits, Watch } from './judge/watch.ts';
import { perRegionalSettings } from './node/regional-settings.ts';
import { latePorts, runSetUp } from './start-up.ts';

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

  /** Begins a run. `queriesOf` names the queries that a property reads. */
  watch(queriesOf: (property: string) => readonly string[]): Watch {
    const startMs = this.#setUp();
    this.#latePorts ??= latePorts(this.deployment, startMs, this.#limits.startWithinMs);
    const { preparations, timeOfDayMs } = this.deployment;
    this.log = new Journal(startMs, preparations);
    return new Watch(this.log, { ...this.#limits, ports: this.#latePorts, timeOfDayMs, queriesOf });
  }

  /** Executes other runs, after which `log` is that of the present one again. */
  keepingLog<T>(work: () => T): T {
    const { log } = this;
    const result = work();
    this.log = log;
    return result;
  }
}
