/** A system with several default configurations is checked in each, so that a bug that needs one of them is found. */
import { isDeepStrictEqual } from 'node:util';
import { configurationsOf } from '../../model/system/configurations.ts';
import type { CheckRequest, CheckResponse, ConfigurationResult } from './check-request.ts';
import type { NamedSystem } from './system-argument.ts';

/**
 * The default state limit for each configuration after the first, whose state space may be too large to explore fully.
 */
const maxOtherStates = 500_000;

/**
 * Returns the result of a configuration that has a violation, or else that of the first configuration with a summary of
 * the others. The other configurations are checked first, each with half of the remaining time.
 */
export async function checkEachConfiguration(
  request: CheckRequest,
  { system }: NamedSystem,
  runCheck: (request: CheckRequest) => Promise<CheckResponse>,
): Promise<CheckResponse> {
  const [first = {}, ...others] =
    system.kind === 'system' ? configurationsOf(system, request.parameters) : [];
  const alsoChecked: ConfigurationResult[] = [];
  let { maxSeconds } = request;
  for (const parameters of others.filter(
    (configuration) => !isDeepStrictEqual(configuration, first),
  )) {
    const response = await runCheck({
      ...request,
      parameters,
      isDefault: false,
      save: undefined,
      maxStates: request.maxStates ?? maxOtherStates,
      maxSeconds: maxSeconds && maxSeconds / 2,
    });
    const { verdict, distinct } = response.result;
    if (verdict === 'violated' || response.stop === 'interrupt') return response;
    const differing = Object.entries(response.result.parameters).filter(
      ([name]) => parameters[name] !== first[name],
    );
    alsoChecked.push({ parameters: Object.fromEntries(differing), verdict, distinct });
    if (maxSeconds !== undefined)
      maxSeconds = Math.max(maxSeconds / 2, maxSeconds - response.seconds);
  }
  const firstResponse = await runCheck({ ...request, maxSeconds });
  return alsoChecked.length === 0 ? firstResponse : { ...firstResponse, alsoChecked };
}
