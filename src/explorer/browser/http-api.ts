/** The client of the explorer's server. */
import type { ActionBody, ExplorerApi } from '../api.ts';

export const httpApi: ExplorerApi = {
  state: () => request('/state'),
  dispatch: (name, body) => request(`/${name}`, body),
  cluster: (body) => request('/cluster', body),
  finding: () => request('/finding'),
  moments: () => request('/moments'),
  calls: () => request('/calls'),
  charts: () => request('/charts'),
  diagramUrl: (diagram, version) => `/${diagram}.svg?version=${version}`,
};

async function request<T>(path: string, body?: ActionBody): Promise<T> {
  const headers = { 'content-type': 'application/json' };
  const options = body && { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(path, options).catch(() => {
    throw new Error('The explorer is not responding; start it again and reload this page.');
  });
  const json = await response.json();
  if (!response.ok) throw Object.assign(new Error(json.error), { status: response.status });
  return json;
}
