/** Describes and charts the alerts of a run, next to the values that they watch. */
import type { AlertPeriod } from 'counterpoint/monitoring';
import { chart } from './show.ts';

const minute = 60_000;

/** The start and end of the incident, and the end of the run, in minutes. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly end: number;
}

/** The times of an alert. Unlike the alert, they are plain data, which a worker cell can return. */
interface Firing {
  readonly firingMs?: number | undefined;
  readonly endMs?: number | undefined;
}

export interface Detection {
  /** Minutes from the start of the incident to the next alert. Without one, a false alarm may last into the incident. */
  readonly after: number | 'already firing' | undefined;
  /** False alarms: alerts that fired before the incident. */
  readonly falseAlarms: number;
}

export function detectionOf(alerts: readonly Firing[], { from }: Span): Detection {
  const firingMinutes = alerts.flatMap(({ firingMs }) =>
    firingMs === undefined ? [] : [firingMs / minute],
  );
  const afterStart = firingMinutes.filter((at) => at >= from);
  const isFiring = alerts.some(
    ({ firingMs, endMs = Infinity }) => firingMs !== undefined && endMs > from * minute,
  );
  const withoutNewAlert = isFiring ? 'already firing' : undefined;
  return {
    after: afterStart.length === 0 ? withoutNewAlert : Math.min(...afterStart) - from,
    falseAlarms: firingMinutes.length - afterStart.length,
  };
}

/** Formats a duration, such as `3 min 15 s`. */
export function minutes(durationMinutes: Detection['after']): string {
  if (typeof durationMinutes !== 'number') return durationMinutes ?? 'never';
  const totalSeconds = Math.round(60 * durationMinutes);
  const [wholeMinutes, seconds] = [Math.floor(totalSeconds / 60), totalSeconds % 60];
  const parts = [wholeMinutes > 0 ? `${wholeMinutes} min` : '', seconds > 0 ? `${seconds} s` : ''];
  return parts.filter((part) => part !== '').join(' ') || 'at once';
}

/** The values over time with their threshold, and below them the incident and the alert. */
export function alertChart(
  values: readonly { readonly minute: number; readonly value: number }[],
  options: { readonly title: string; readonly limit: number; readonly incident: Span },
  alerts: readonly AlertPeriod[],
): Promise<HTMLElement> {
  const { title, limit, incident } = options;
  const bars = [
    { what: 'incident', state: 'incident', from: incident.from, to: incident.to },
    ...alerts
      .flatMap(({ pendingMs, firingMs, endMs = incident.end * minute }) => [
        { state: 'pending', from: pendingMs, to: firingMs ?? endMs },
        ...(firingMs === undefined ? [] : [{ state: 'firing', from: firingMs, to: endMs }]),
      ])
      .map(({ state, from, to }) => ({
        what: 'alert',
        state,
        from: from / minute,
        to: to / minute,
      })),
  ];
  const states = ['incident', 'pending', 'firing'];
  const domain: [number, number] = [0, incident.end];
  const x = { type: 'quantitative' as const, scale: { domain } };
  return chart(
    {
      vconcat: [
        {
          height: 150,
          layer: [
            {
              data: { values: [{ limit }] },
              mark: { type: 'rule', color: 'var(--cp-faint)' },
              encoding: { y: { field: 'limit', type: 'quantitative' } },
            },
            {
              data: { values: [...values] },
              mark: { type: 'line', color: 'var(--cp-blue)', strokeWidth: 2 },
              encoding: {
                x: { ...x, field: 'minute', title: null },
                y: { field: 'value', type: 'quantitative', title },
              },
            },
          ],
        },
        {
          height: 50,
          data: { values: bars },
          mark: { type: 'bar', height: 14 },
          encoding: {
            x: { ...x, field: 'from', title: 'minutes' },
            x2: { field: 'to' },
            y: { field: 'what', type: 'nominal', title: null, sort: ['incident', 'alert'] },
            color: {
              field: 'state',
              type: 'nominal',
              scale: {
                domain: states,
                range: ['var(--cp-slate)', 'var(--cp-amber)', 'var(--cp-red)'],
              },
              legend: { direction: 'horizontal' },
            },
          },
        },
      ],
    },
    title,
  );
}
