// The tutorial's chain with a tail in Python.
import { fileURLToPath } from 'node:url';
import { program } from 'counterpoint/implementations';
import { chainWith } from './with-class.ts';

const script = fileURLToPath(new URL('tail.py', import.meta.url));
export const system = chainWith(program(['python3', script]));
