/** A variant that the command can load. */
import { variant } from 'counterpoint';
import { system as outbox } from './outbox-machines.ts';

export const system = variant(outbox, 'dual-write', { parameters: { publish: 'dual-write' } });
