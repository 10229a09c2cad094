/** For systems without a distant deadline. The deep tier follows their runs for the default of 25 hours. */
import { isDeep } from '../sizes.ts';

export const shortLookAhead = isDeep ? {} : { lookAheadMs: 300_000 };
