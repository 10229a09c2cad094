/** Lets one map of regions place the orchestrators of every engine. */
import type { RegionalLatency } from '../../model/situation/latency.ts';
import { enginesOf } from '../../model/system/engine-parameters.ts';
import type { Instance } from '../../model/system/instance.ts';

/** Omits the numbered orchestrators that the engine lacks. A central one without a region takes that of `orchestrator1`. */
export function placedOn({ nodes }: Instance, latency: RegionalLatency): RegionalLatency {
  const first = enginesOf(nodes)[0]?.nodes[0];
  if (first === undefined) return latency;
  const places = { ...latency.places };
  for (const [name, region] of Object.entries(latency.places)) {
    if (!/^orchestrator[1-9]\d*$/.test(name) || nodes.some(({ id }) => id === name)) continue;
    delete places[name];
    if (name === 'orchestrator1') places[first] ??= region;
  }
  return { ...latency, places };
}
