/** The optional folder `shared` next to the repository, with third-party data and the compatibility checks. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const sharedFolder = fileURLToPath(new URL('../../shared', import.meta.url));

export const hasSharedFolder = existsSync(sharedFolder);
