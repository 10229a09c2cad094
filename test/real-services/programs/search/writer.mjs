/** The operations on a journal. */
import { setTimeout as sleep } from 'node:timers/promises';

async function post(letter) {
  const response = await fetch(`http://journal/${letter}`, { method: 'POST' });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.text();
}

/** Returns the journal after its last entry. */
export async function write(letters) {
  let journal;
  for (const letter of letters) journal = await post(letter);
  return journal;
}

export async function writeWithRetry(letter) {
  return post(letter).catch(() => sleep(100).then(() => post(letter)));
}

export async function writeSlowly(entries) {
  let journal;
  for (const entry of entries) {
    journal = await writeWithRetry(entry);
    await sleep(10);
  }
  return journal;
}
