/** Posts a body with any content type to a modelled service. */
export async function post({ type, body }: { type: string; body: string }): Promise<string> {
  const headers = { 'content-type': type };
  return (await fetch('http://api/echo', { method: 'POST', headers, body })).text();
}
