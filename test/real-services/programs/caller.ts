/** Makes one request, and throws unless it succeeds within two seconds. */
export async function call(request: string): Promise<string> {
  const [method = '', url = ''] = request.split(' ');
  const response = await fetch(url, { method, signal: AbortSignal.timeout(2000) });
  const text = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}`);
  return text;
}
