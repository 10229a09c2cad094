/** The client of the explorer's server. */
import type { ActionBody, ExplorerApi } from '../api.ts';

/** The server has a session for the command, and one for each opened link. */
let session = '';

export const httpApi: ExplorerApi = {
  state: () => request('/state'),
  dispatch: (name, body) => request(`/${name}`, body),
  cluster: (body) => request('/cluster', body),
  finding: () => request('/finding'),
  moments: () => request('/moments'),
  calls: () => request('/calls'),
  charts: () => request('/charts'),
  diagramUrl: (diagram, version) => `/${diagram}.svg?session=${session}&version=${version}`,
  keepsRun: true,
  async openLink(body) {
    // A reload keeps the tab's entry in the history, and returns to its session if the server still has that.
    session = history.state?.session ?? '';
    if (session !== '' && (await request('/state').then(Boolean, () => false))) return;
    session = '';
    session = await request('/open', body);
    history.replaceState({ session }, '');
  },
};

async function request<T>(path: string, body?: ActionBody): Promise<T> {
  const headers = { 'content-type': 'application/json' };
  const options = body && { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(`${path}?session=${session}`, options).catch(() => {
    throw new Error('The explorer is not responding; start it again and reload this page.');
  });
  const json = await response.json();
  if (!response.ok) throw Object.assign(new Error(json.error), { status: response.status });
  return json;
}
