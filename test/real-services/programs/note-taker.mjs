/** A client that makes an asynchronous file call. */
import { writeFile } from 'node:fs/promises';

export const note = () => writeFile('note.txt', 'a');
