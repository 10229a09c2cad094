/** Chooses the selected metrics that the simulation can export, and what each of them measures. */

import { suggestion, UserError } from '../../model/data/errors.ts';
import { groupBy } from '../../model/data/group-by.ts';
import type { Rule } from '../rules/rule-file.ts';
import { metricName, type SeriesStore } from '../series.ts';
import { familyOf, type Role, roleOf } from './conventions.ts';
import type { MappingOverrides, MetricOverride } from './overrides.ts';
import { type Selection, selectionsOf } from './selections.ts';

export interface MappingInput {
  readonly rules: readonly Rule[];
  /** The scraped series of a run, under the simulator's native metric names. */
  readonly own: SeriesStore;
  readonly nodes: readonly string[];
  /** Whether the system is user-defined, so that rules can be expected to use the names of its nodes. */
  readonly isOwnSystem: boolean;
  readonly version: 2 | 3;
  readonly overrides: MappingOverrides;
}

export interface ExportedSelection extends Selection {
  readonly role: Role;
  readonly override: MetricOverride | undefined;
}

const isSimulatorMetric = (metric: string): boolean =>
  /^(requests_total|requests_in_flight|request_duration_seconds_(bucket|count|sum))$/.test(metric);

/**
 * Chooses the selections to export. Rules that use only the simulator's native request metrics, or only metrics of the
 * user's system, are not mapped: for them, a matcher that selects nothing is reported as an error.
 */
export function selectionsToExport({
  rules,
  own,
  isOwnSystem,
  overrides,
}: MappingInput): readonly ExportedSelection[] {
  const selections = selectionsOf(rules);
  const { metrics = [], statuses = [] } = overrides;
  const unusedOverride = metrics.find(({ appliesTo }) => !selections.some(appliesTo));
  if (unusedOverride !== undefined) {
    const names = selections.map(({ metric }) => metric);
    const hint = suggestion(unusedOverride.text.replace(/[{=].*/, ''), names);
    throw new UserError(`--map ${unusedOverride.text}: no rule selects this metric${hint}`);
  }
  for (const { label } of statuses)
    if (!selections.some((selection) => labelsIn(selection).includes(label)))
      throw new UserError(
        `--status ${label}: no rule uses this label${suggestion(label, selections.flatMap(labelsIn))}`,
      );
  const byMetric = groupBy(selections, ({ metric }) => metric);
  const nativeNames = own.names();
  const isNative = (metric: string): boolean =>
    isSimulatorMetric(metric) || nativeNames.includes(metric);
  const roles = new Map(
    [...byMetric].map(([name, metricSelections]) => [
      name,
      roleOf(name, metricSelections.flatMap(labelsIn)),
    ]),
  );
  // `shop_errors_total` counts failed requests if the rules also use `shop_requests_total`.
  for (const [name, role] of roles) {
    const prefix = /^(\w*?)(errors?|failures?)(_count)?(_total)?$/.exec(name)?.[1];
    const isSibling = (otherName: string) =>
      roles.get(otherName) === 'requests' &&
      new RegExp(`^${prefix}(https?_|api_)?request`).test(otherName);
    if (role === undefined && prefix !== undefined && [...roles.keys()].some(isSibling))
      roles.set(name, 'errors');
  }
  const hasForeignMetric = [...roles].some(([name, role]) => role !== undefined && !isNative(name));
  const shouldMap =
    hasForeignMetric || (!isOwnSystem && ![...roles.keys()].some(isSimulatorMetric));
  const hasSeries = ({ metric, matchers }: Selection): boolean =>
    own.select(matchers).some(({ labels }) => labels[metricName] === metric);
  return selections.flatMap((selection) => {
    const { metric } = selection;
    const override = metrics.findLast(({ appliesTo }) => appliesTo(selection));
    const resolveRole = (): Role | undefined => {
      if (override !== undefined) return override.roleOf(metric);
      if (!shouldMap) return undefined;
      if (metric === 'up') return hasSeries(selection) ? undefined : 'up';
      const family = selections.filter(
        (candidate) => familyOf(candidate.metric) === familyOf(metric),
      );
      const isExported =
        isNative(metric) && (!isSimulatorMetric(metric) || family.every(hasSeries));
      return isExported ? undefined : roles.get(metric);
    };
    const exportedRole = resolveRole();
    return exportedRole === undefined ? [] : [{ ...selection, role: exportedRole, override }];
  });
}

export const labelsIn = ({ matchers, groupedBy }: Selection): readonly string[] => [
  ...matchers.map(({ label }) => label),
  ...groupedBy,
];
