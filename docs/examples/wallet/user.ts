const post = (path: string, body: object, token = '') =>
  fetch(`http://wallet:3000${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
    body: JSON.stringify(body),
  });

export async function logIn(name: string) {
  const response = await post('/login', { name, password: 'secret' });
  if (!response.ok) throw new Error(`the login failed with ${response.status}`);
  return response.json();
}

export async function withdraw(amount: number, { token }: { token: string }) {
  const response = await post('/payouts', { amount }, token);
  return response.status;
}
