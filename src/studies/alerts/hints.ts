/** Hints: the option that would let the simulation trigger a silent rule. */
import type { Reason } from '../../monitoring/explain/reasons.ts';
import { describeDuration } from '../../monitoring/promql/duration.ts';
import type { AlertFigures } from './alert-figures.ts';

type Threshold = Extract<Reason, { kind: 'threshold' }>;

export function hintsFor(reason: Reason, figures: AlertFigures): readonly string[] {
  const { analysis, startMs, endMs } = figures;
  const bucketHints = reason.kind === 'threshold' ? bucketLimitHints(reason, figures) : [];
  if (
    reason.kind === 'missing-metric' &&
    /^[^:]*(error|fail|latency|duration)[^:]*$/.test(reason.metric)
  )
    return ['if it measures the requests to your service, export it with --map'];
  if (reason.kind === 'unused-status' && !/"\W*4/.test(reason.selector))
    return ['--status sets the status of failures'];
  if (bucketHints.length > 0 || analysis.incident.isOwnSystem) return bucketHints;
  if (reason.kind === 'pending' && reason.pendingMs >= (endMs - startMs) / 3) {
    const minutes = Math.ceil((endMs - startMs + reason.forMs - reason.pendingMs) / 60_000) + 2;
    return [`try --minutes ${minutes}`];
  }
  if (reason.kind === 'healthy')
    return ['--load, --latency and --baseline-errors define the healthy baseline'];
  if (
    reason.kind === 'not-absent' &&
    !/^up\b/.test(reason.text) &&
    analysis.incident.setup !== undefined
  )
    return ['try --incident service-down'];
  return reason.kind === 'threshold' ? unreachableHints(reason, figures) : [];
}

/** A hint if the threshold is unreachable: `histogram_quantile` never exceeds the largest finite bucket bound. */
function bucketLimitHints(
  { expression, operator, threshold, metrics }: Threshold,
  { mapping }: AlertFigures,
) {
  const histogram = mapping.find(({ name, role }) => role === 'bucket' && metrics.includes(name));
  const largest = Number(histogram?.bounds.at(-2));
  const exceedsLargestBucket =
    operator === '>' ? threshold >= largest : operator === '>=' && threshold > largest;
  return exceedsLargestBucket &&
    expression.startsWith('histogram_quantile') &&
    !expression.includes(') * ')
    ? [`the quantile cannot exceed the largest bucket, ${largest}: set yours with --buckets`]
    : [];
}

function unreachableHints(
  { expression, operator, peak, windowMs, metrics }: Threshold,
  { analysis, mapping, startMs, endMs }: AlertFigures,
) {
  const { setup } = analysis.incident;
  if (setup === undefined) return [];
  const roles = metrics.map((metric) => mapping.find(({ name }) => name === metric)?.role);
  if (roles.includes('up'))
    return ['the service itself stays up in this incident: try --incident service-down'];
  if (
    windowMs > endMs - startMs &&
    peak > 0 &&
    operator.startsWith('>') &&
    !expression.includes('quantile')
  )
    return ['the incident is shorter than the window: raise --minutes'];
  if (roles.includes('quantile') || metrics.some((metric) => /_(bucket|sum|max)$/.test(metric))) {
    const { timeoutMs, policy } = { ...setup.scenario.parameters, ...setup.parameters };
    return String(policy).includes('timeout') && Number(timeoutMs) < 5000
      ? [`calls time out after ${describeDuration(Number(timeoutMs))}: try --set timeoutMs=10000`]
      : [];
  }
  const isCount = /(rate|increase)\(/.test(expression) && !expression.includes(' / ');
  return isCount && operator.startsWith('>') && peak > 0 ? ['try a higher --load'] : [];
}
