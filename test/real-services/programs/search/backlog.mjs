/** Accepts an order at once, and has one of its items packed every ten seconds. */
let backlog = 0;

setInterval(async () => {
  if (backlog === 0) return;
  const response = await fetch('http://packer/pack', { method: 'POST' }).catch(() => {});
  if (response?.ok) backlog--;
}, 10_000);

export async function order(items) {
  backlog += items;
  return items;
}
