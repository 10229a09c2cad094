/** Draws the statecharts of a system's machines. This needs ELK, so it runs in Node only. */
import { type ParameterSpecs, specificationOf } from '../model/data/parameters.ts';
import { type Instance, instantiate } from '../model/index.ts';
import { machineChart } from '../reports/diagrams/machine-chart.ts';
import { inlineStatechart } from '../reports/diagrams/statechart.ts';
import { chartKey, type DrawnCharts } from './machine-charts.ts';

/** The pages of related systems share most machines, and a key is a digest of the chart. */
const drawn = new Map<string, Promise<string>>();

/** Renders one statechart per distinct machine. The colour palette is omitted, since the page already includes it. */
export async function drawCharts(...instances: readonly Instance[]): Promise<DrawnCharts> {
  const nodes = instances.flatMap((instance) => instance.nodes);
  const definitions = nodes.flatMap(({ processes, families }) => [
    ...processes,
    ...families.values(),
  ]);
  const machines = new Map(
    definitions.map(({ stepper: { machine } }) => [chartKey(machine), machine]),
  );
  const chartEntries = [...machines].map(async ([key, machine]) => {
    const svg =
      drawn.get(key) ?? inlineStatechart(machineChart(`Statechart of ${machine.id}`, [machine]));
    drawn.set(key, svg);
    return [key, (await svg).replace(/<style>.*?<\/style>/s, '')] as const;
  });
  return Object.fromEntries(await Promise.all(chartEntries));
}

/**
 * Variants of the instance with one parameter changed: a link may open a run with other parameters, and some
 * parameters select machines. For numbers, the smallest values are tried, since 0 often omits a machine.
 */
export function parameterVariants({ system, parameters }: Instance): readonly Instance[] {
  const specs: ParameterSpecs = system.parameters ?? {};
  return Object.entries(specs).flatMap(([name, spec]) => {
    const { default: defaultValue, oneOf, min = 0 } = specificationOf(spec);
    const values =
      oneOf ??
      (typeof defaultValue === 'boolean'
        ? [true, false]
        : typeof defaultValue === 'number'
          ? [min, min + 1]
          : []);
    return values
      .filter((value) => value !== parameters[name])
      .flatMap((value) => {
        try {
          return [instantiate(system, { ...parameters, [name]: value })];
        } catch {
          // The system rejects these parameters, so no run has them.
          return [];
        }
      });
  });
}
