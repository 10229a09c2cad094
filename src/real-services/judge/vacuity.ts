/** Decides whether runs have tested nothing, so that their `holds` would be vacuous. */
import type { Activity, RouteActivity } from '../../model/system/activity.ts';

const hasSucceeded = ({ statuses }: RouteActivity): boolean =>
  Object.keys(statuses).some((status) => Number(status) < 400);

/** Why the runs are vacuous, if so. With faults, a route may fail for good reasons, so only total failure counts. */
export function vacuityOf(activity: Activity, hasFaults = false): string | undefined {
  const { statements, unchanged } = activity;
  for (const [name, { count, failure }] of Object.entries(activity.preparations ?? {}))
    if (count === 0) return `the preparation ${name} ${failure}`;
  const routes = Object.entries(activity.routes);
  const operations = Object.entries(activity.operations);
  const responses = routes.flatMap(([name, route]) =>
    route.failure === undefined || hasSucceeded(route)
      ? []
      : `${name} always responds ${route.failure}`,
  );
  const errors = operations.flatMap(([type, { count, failure }]) =>
    count > 0 ? [] : `the operation ${type} always throws "${failure}"`,
  );
  const hidden = Object.values(activity.attempts).flatMap(({ count, failure }) =>
    count > 0 ? [] : (failure ?? []),
  );
  const [clauses = []] = [responses, errors.slice(0, 1), hidden].filter(({ length }) => length > 0);
  const evidence = clauses.slice(0, 2).join(', and ');
  const hasResult = operations.some(([, { count }]) => count > 0);
  const advice = 'if that is intended, give the operation expectsRejection: true';
  if (operations.length > 0 && !hasResult)
    return `no operation of a client succeeded: ${evidence}; ${advice}`;
  if (responses.length > 0 && !routes.some(([, route]) => hasSucceeded(route)))
    return `every HTTP response was an error: ${evidence}; ${advice}`;
  if (statements.failure !== undefined && statements.count === 0)
    return `every statement failed, the first with "${statements.failure}"`;
  if (!activity.hasTraffic && !hasResult) return 'no request was made';
  if (!activity.hasTraffic && hidden.length > 0)
    return `no request was made: ${evidence}; ${advice}`;
  if (hasFaults || evidence === '' || unchanged.length === 0) return undefined;
  return `${evidence}, and nothing that "${unchanged[0]}" reads ever changed; ${advice}`;
}
