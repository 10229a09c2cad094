/** Evaluates the alert rules of a process at intervals, and tells it of each change. A check makes the changes freely. */
import type { Address, NodeId } from '../../model/machine/effects.ts';
import type { AlertChange } from '../../model/machine/process.ts';
import { findProcess, type ProcessDefinition } from '../../model/node/node.ts';
import type { Loops } from '../../model/situation/loops.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { Timeline } from '../kernel/timeline.ts';
import { combineListeners } from '../listeners.ts';
import {
  type AlertMetrics,
  alertMetrics,
  type Firing,
  type Incident,
  incidentOf,
} from '../metrics/alerts.ts';
import type { RunListener } from '../options.ts';
import type { Execution } from './execution.ts';

/** The rules of a process's alerts. */
export interface AlertWatch {
  readonly names: readonly string[];
  readonly everyMs: number;
  /** How far into the past the alert's rule looks. */
  windowMsOf(name: string): number;
  /** How long after the system has come to rest an alert can still change. */
  readonly lagMs: number;
  /** Starts the evaluation for one run. */
  start(nodes: readonly NodeId[]): {
    readonly listener: RunListener;
    /** The alerts that fire, each with the time since which its condition holds. */
    evaluate(atMs: number): ReadonlyMap<string, number>;
    /** The selectors of the alert's rule that have matched no series so far. */
    unmatchedOf(name: string): readonly string[];
  };
}

interface Monitor {
  readonly node: number;
  readonly process: ProcessDefinition;
  readonly watch: AlertWatch;
  readonly rules: ReturnType<AlertWatch['start']>;
  readonly firings: ReadonlyMap<string, Firing[]>;
}

export class Alerting {
  /** It must get the events of the run, and those of its continuation. */
  readonly listener: RunListener;
  readonly #monitors = new Map<Address, Monitor>();
  readonly #timeline: Timeline;
  readonly #incidents: Incident[];
  /** The incidents that last, by their fault or node. */
  readonly #open = new Map<unknown, Incident>();

  /** Undefined if no process has alerts. */
  static of(instance: Instance, timeline: Timeline, loops: Loops = []): Alerting | undefined {
    const hasAlerts = instance.nodes.some(({ processes }) =>
      processes.some(({ process }) => process.alerts !== undefined),
    );
    return hasAlerts ? new Alerting(instance, timeline, loops) : undefined;
  }

  private constructor({ nodes }: Instance, timeline: Timeline, loops: Loops) {
    this.#timeline = timeline;
    this.#incidents = loops.flatMap(({ fromMs = 0, untilMs = Infinity }) =>
      fromMs > 0 ? { fromMs, untilMs } : [],
    );
    for (const { index: node, processes } of nodes)
      for (const process of processes) {
        const watch = process.process.alerts?.watch as AlertWatch | undefined;
        if (watch === undefined) continue;
        const rules = watch.start(nodes.map(({ id }) => id));
        const firings = new Map(watch.names.map((name) => [name, []]));
        this.#monitors.set(process.address, { node, process, watch, rules, firings });
      }
    const scrapers = Array.from(this.#monitors.values(), ({ rules }) => rules.listener);
    this.listener = combineListeners(...scrapers, {
      isUp: (node, isUp) => (isUp ? this.#end(node) : this.#begin(node)),
      fault: (fault, isActive) => (isActive ? this.#begin(fault) : this.#end(fault)),
    });
  }

  get lagMs(): number {
    return Math.max(...Array.from(this.#monitors.values(), ({ watch }) => watch.lagMs));
  }

  start(): void {
    for (const [process, { node }] of this.#monitors)
      this.#timeline.schedule({ at: this.#timeline.now, kind: 'evaluation', node, process });
  }

  /** A monitor that is down or paused evaluates nothing. */
  evaluate(process: Address, execution: Execution): void {
    const monitor = this.#monitors.get(process) as Monitor;
    const { node, watch, rules } = monitor;
    const { now } = this.#timeline;
    this.#timeline.schedule({ at: now + 1000 * watch.everyMs, kind: 'evaluation', node, process });
    if (!execution.node(node).up || execution.isPaused(execution.scheduleOf(node))) return;
    const firing = rules.evaluate(now / 1000);
    for (const alert of watch.names) {
      this.#record(monitor, alert, firing.get(alert));
      const change = { type: 'ALERT', alert, isFiring: firing.has(alert) } as const;
      if (isNews(monitor, change, execution))
        this.#timeline.schedule({ at: now, kind: 'alert', node, process, change });
    }
  }

  /** The change has waited until its node was free, so an earlier one may have made it needless. */
  notify(process: Address, change: AlertChange, execution: Execution): void {
    const monitor = this.#monitors.get(process) as Monitor;
    if (isNews(monitor, change, execution))
      execution.act(monitor.node, { type: 'invoke', process, operation: change });
  }

  /** By the name of the alert, which has that of its node before it if two monitors use it. */
  metrics(): Record<string, AlertMetrics> {
    const monitors = [...this.#monitors];
    const isShared = (name: string) =>
      monitors.filter(([, { firings }]) => firings.has(name)).length > 1;
    return Object.fromEntries(
      monitors.flatMap(([address, { firings, rules }]) =>
        Array.from(firings, ([name, own]) => {
          const unmatched = own.length === 0 ? rules.unmatchedOf(name) : [];
          return [
            isShared(name) ? `${address.split('/')[0]}.${name}` : name,
            { ...alertMetrics(own), ...(unmatched.length > 0 && { unmatched }) },
          ];
        }),
      ),
    );
  }

  #record({ firings, watch }: Monitor, alert: string, pendingMs: number | undefined): void {
    const own = firings.get(alert) as Firing[];
    const last = own.at(-1);
    const nowMs = this.#timeline.now / 1000;
    if (last?.resolvedMs === null) {
      if (pendingMs === undefined) own[own.length - 1] = { ...last, resolvedMs: nowMs };
    } else if (pendingMs !== undefined) {
      const windowMs = watch.windowMsOf(alert) + watch.everyMs;
      const incidentMs = incidentOf(this.#incidents, pendingMs, windowMs);
      own.push({ pendingMs, firingMs: nowMs, resolvedMs: null, incidentMs });
    }
  }

  #begin(cause: unknown): void {
    if (this.#open.has(cause)) return;
    const incident = { fromMs: this.#timeline.now / 1000, untilMs: Infinity };
    this.#incidents.push(incident);
    this.#open.set(cause, incident);
  }

  #end(cause: unknown): void {
    const incident = this.#open.get(cause);
    if (incident !== undefined) incident.untilMs = this.#timeline.now / 1000;
    this.#open.delete(cause);
  }
}

function isNews({ node, process }: Monitor, change: AlertChange, execution: Execution): boolean {
  const running = findProcess(execution.node(node), process.address);
  return (
    running !== undefined &&
    process.stepper.handles(running.state, change, execution.readingOf(node))
  );
}
