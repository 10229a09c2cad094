/** The worker thread of a Redis node. */
import { serve } from '../node/thread.ts';
import { Keyspace } from './keyspace.ts';
import { Lockstep } from './lockstep.ts';

void serve(async () => new Lockstep(await Keyspace.create()));
