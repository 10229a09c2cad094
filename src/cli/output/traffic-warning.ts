/** The warning that goes with every run file of real services. */
import type { RunFile } from '../../index.ts';

/** Empty for the run of a model, which has no regional settings. */
export const trafficWarning = (path: string, { header }: RunFile): string =>
  header.regionalSettings === undefined
    ? ''
    : `warning: ${path} holds all traffic of the services, including any credentials that they send\n`;
