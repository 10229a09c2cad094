// Writes the tarball to the given folder, for the option --tarball of several checks. The checkout stays usable.

import { resolve } from 'node:path';
import { packInto } from './user-project.mjs';

packInto(resolve(process.argv[2]));
