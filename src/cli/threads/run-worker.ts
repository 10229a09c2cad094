/** The worker that run-pool.ts and sweep-pool.ts start. It executes slices of runs. */
import type { AnySystem } from '../../index.ts';
import { type ManyOptions, runSlice, type Slice } from '../../statistics/index.ts';
import { type RunSample, sampleRuns } from '../../statistics/sweep/samples.ts';
import { namedSystem, requireMachines } from '../arguments/system-argument.ts';
import { type SerializedError, serializeError } from './serialized-error.ts';

/** The system and the runs to execute, as plain data. */
export interface SliceRequest {
  readonly typed: string;
  readonly cwd: string;
  readonly options: ManyOptions;
  readonly from: number;
  readonly count: number;
}

export type SliceResponse = Slice | SerializedError;
export type SamplesResponse = readonly RunSample[] | SerializedError;

const loadedSystems = new Map<string, Promise<AnySystem>>();

export const executeSlice = (request: SliceRequest): Promise<SliceResponse> =>
  execute(runSlice, request);

export const executeSamples = (request: SliceRequest): Promise<SamplesResponse> =>
  execute(sampleRuns, request);

async function execute<T>(
  simulate: (system: AnySystem, options: ManyOptions, from: number, count: number) => T,
  { typed, cwd, options, from, count }: SliceRequest,
): Promise<T | SerializedError> {
  let system = loadedSystems.get(typed);
  if (system === undefined) {
    system = namedSystem(typed, cwd).then(requireMachines);
    loadedSystems.set(typed, system);
  }
  try {
    return simulate(await system, options, from, count);
  } catch (error) {
    return serializeError(error);
  }
}
