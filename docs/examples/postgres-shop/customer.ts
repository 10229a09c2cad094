import { setTimeout as sleep } from 'node:timers/promises';

/** Like the client of the design, it repeats an order until the shop has accepted it. */
export async function placeOrder(order: string): Promise<void> {
  const request = { method: 'POST', body: JSON.stringify(order) };
  while (!(await fetch('http://shop:8080/orders', request).catch(() => null))?.ok)
    await sleep(1000);
}
