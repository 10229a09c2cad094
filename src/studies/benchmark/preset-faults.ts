/**
 * The faults of a preset in a run for latency. `run` aims a preset at the work of one system. Here, all systems must meet the
 * same faults, so a preset is drawn over the machines and begins with the first measured request.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { failingNodes } from '../../simulator/faults/failing-nodes.ts';
import { presetOf } from '../../simulator/faults/presets.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { Testbed } from './testbed.ts';
import { randomOf } from './turns.ts';

const victimsOf = (fault: Fault): readonly NodeId[] =>
  'node' in fault ? [fault.node] : ('groups' in fault && fault.groups?.[0]) || [];

/** Its times count from the first request. If its start is drawn, it begins within `spanMs`. */
export function presetFaults(testbed: Testbed, name: string, seed: Seed, spanMs = 0): Schedule {
  const { instance, sites } = testbed;
  // The warm-up would use up the crash points of a swarm, and its heal would end the loss of the deployment.
  const faults = inTurn(testbed, name, seed).filter(
    (fault) => !('point' in fault) && fault.fault !== 'heal',
  );
  const startMs = Math.min(...faults.map(({ atMs = 0 }) => atMs));
  const beginMs = startMs > 0 ? spanMs * randomOf(seed, 'preset')() : 0;
  return faults.flatMap((drawn): Schedule => {
    const fault = { ...drawn, atMs: (drawn.atMs ?? 0) - startMs + beginMs };
    if (!('node' in fault)) return [fault];
    return (sites.find((site) => site.includes(fault.node)) ?? [])
      .filter((node) => fault.fault !== 'crash' || failingNodes(instance).includes(node))
      .map((node) => ({ ...fault, node }));
  });
}

/** A few runs that each draw their victim can all miss the leader. So the sites are rotated until the victim is the run's own. */
function inTurn({ instance, sites, seeds }: Testbed, name: string, seed: Seed): Schedule {
  const { make } = presetOf(name);
  // Clients never fail, and are not cut off alone.
  if (sites.length === 0) return make(instance, seed).filter((one) => victimsOf(one).length === 0);
  const nodes = sites.flatMap((site) => instance.nodes.find(({ id }) => site.includes(id)) ?? []);
  const faults = make({ ...instance, nodes }, seed);
  const [victim] = faults.flatMap(victimsOf);
  if (victim === undefined || !seeds.includes(seed)) return faults;
  const shift = (seeds.indexOf(seed) - nodes.findIndex(({ id }) => id === victim)) % nodes.length;
  return make({ ...instance, nodes: [...nodes.slice(shift), ...nodes.slice(0, shift)] }, seed);
}

/** Whether the runs draw different faults: by a preset that strikes some machines, or by a shape without `nodes`. */
export function areDrawn(testbed: Testbed, faults: string | Schedule): boolean {
  if (typeof faults !== 'string')
    return faults.some((one) => 'shape' in one && one.shape !== 'primaries' && !one.nodes);
  return testbed.seeds
    .flatMap((seed) => presetFaults(testbed, faults, seed))
    .some((one) => 'shape' in one || victimsOf(one).length > 0);
}
