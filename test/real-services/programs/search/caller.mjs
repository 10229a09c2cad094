/** The client of the node `app`. */
import { setTimeout as sleep } from 'node:timers/promises';

async function post(path, input = null) {
  const body = JSON.stringify(input);
  const response = await fetch(`http://app/${path}`, { method: 'POST', body }).catch(() => {});
  if (!response?.ok) throw new Error('failed');
  return response.json();
}

export const perform = (input) => post('perform', input);

/** Makes the requests with a pause between them, and returns the last response. */
export async function visit([path, ...later]) {
  const output = await post(path);
  return later.length === 0 ? output : sleep(300).then(() => visit(later));
}
