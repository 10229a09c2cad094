/** Posts a body with any content type to a modelled service. */
export async function post({
  type,
  body,
  host = 'api',
}: {
  type: string;
  body: string;
  host?: string;
}): Promise<string> {
  const headers = { 'content-type': type };
  return (await fetch(`http://${host}/echo`, { method: 'POST', headers, body })).text();
}
