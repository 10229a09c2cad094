/** The alerts that the monitors of a system fire during a run. */
import type { Run, RunOptions } from '../../index.ts';
import type { ProcessView } from '../../model/system/view.ts';
import { milliseconds } from './formatting.ts';

export interface FiredAlert {
  readonly alert: string;
  readonly firedAtMs: number;
  /** When the alert resolved; null if it is still firing at the end of the run. */
  readonly resolvedAtMs: number | null;
}

type Listener = NonNullable<RunOptions['listener']>;

const isMonitor = (process: ProcessView): boolean =>
  process.up && ['scrape', 'firing'].every((field) => Object.hasOwn(process.context ?? {}, field));

/** Wraps a listener so that it also collects alerts. `alertsOf` is undefined for a system without a monitor. */
export function withAlertCollector(innerListener: Listener) {
  const fired: FiredAlert[] = [];
  const listener: Listener = {
    ...innerListener,
    effect(effect, node, atUs) {
      innerListener.effect?.(effect, node, atUs);
      if (effect.type !== 'mark') return;
      const alert = (effect.data as { readonly alert?: unknown } | null | undefined)?.alert;
      if (typeof alert !== 'string') return;
      if (effect.name === 'alerted')
        fired.push({ alert, firedAtMs: atUs / 1000, resolvedAtMs: null });
      const lastIndex = fired.findLastIndex((firedAlert) => firedAlert.alert === alert);
      if (effect.name === 'resolved' && lastIndex >= 0)
        fired[lastIndex] = { ...(fired[lastIndex] as FiredAlert), resolvedAtMs: atUs / 1000 };
    },
  };
  const alertsOf = ({ end }: Run): readonly FiredAlert[] | undefined =>
    fired.length > 0 || end.all.some(isMonitor) ? fired : undefined;
  return { listener, alertsOf };
}

export function alertRows(alerts: readonly FiredAlert[]): string[][] {
  if (alerts.length === 0) return [['alerts', 'none fired']];
  return alerts.map(({ alert, firedAtMs, resolvedAtMs }, index) => {
    const end =
      resolvedAtMs === null ? 'still firing' : `resolved at ${milliseconds(resolvedAtMs)}`;
    return [index === 0 ? 'alerts' : '', `${alert} fired at ${milliseconds(firedAtMs)}, ${end}`];
  });
}
