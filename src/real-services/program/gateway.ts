/** The HTTP server before a modelled service. A request is a call, and its `Idempotency-Key` the key of that call. */
import http from 'node:http';
import type { NodeEvent } from '../node/protocol.ts';
import { current } from './incarnation.ts';

type ServiceResponse = Extract<NodeEvent, { readonly type: 'response' }>;

/** The failures of the dispatcher. Any other error is the service's own rejection. */
const statusOfFailure: Readonly<Record<string, number>> = {
  error: 500,
  full: 503,
  shed: 503,
  unavailable: 503,
  waited: 503,
};

/** Listens on every port that is asked for, and returns the handler of the service's responses. */
export function startGateway(routes: Readonly<Record<string, string>>) {
  const owner = current();
  const waiting = new Map<string, http.ServerResponse>();
  let requestCount = 0;
  const server = http.createServer(async (request, response) => {
    const url = new URL(request.url ?? '', 'http://service');
    const operation = routes[`${request.method} ${url.pathname}`];
    const body = await request.toArray().then(
      (chunks) => Buffer.concat(chunks).toString(),
      () => undefined,
    );
    if (body === undefined) return;
    if (operation === undefined) {
      const facility = `${request.method} ${url.pathname}, which is none of the routes`;
      owner.mark('unsupported', { facility });
      return respond(response, 404, { error: 'not found' });
    }
    const type = request.headers['content-type'] ?? 'text/plain';
    const isJson =
      /json/.test(type) || /^(\s*[{["]|\s*(-?\d[\d.e+-]*|true|false|null)\s*$)/i.test(body);
    const isText = /^text\/plain/.test(type);
    const isForm = body === '' || /urlencoded/.test(type) || (isText && /^[^\s=]+=/.test(body));
    let input: unknown = body;
    try {
      if (isJson) input = JSON.parse(body);
      else if (isForm) input = Object.fromEntries(new URLSearchParams(body || url.search));
    } catch {
      // Other text can begin as JSON does, such as CSV with a quoted field.
      if (isText || /json|urlencoded/.test(type))
        return respond(response, 400, { error: 'invalid JSON' });
    }
    const attempt = `${owner.startedAt}#${++requestCount}`;
    waiting.set(attempt, response);
    const key = String(request.headers['idempotency-key'] ?? attempt);
    owner.act({ type: 'call', operation, input, key, attempt });
  });
  return {
    listen: (port: number) => void server.listen(port),
    respond({ attempt, output = null, error }: ServiceResponse): void {
      const response = waiting.get(attempt);
      if (!waiting.delete(attempt) || response === undefined) return;
      if (error === undefined) respond(response, 200, output);
      else respond(response, statusOfFailure[error] ?? 422, { error });
    },
  };
}

function respond(response: http.ServerResponse, status: number, body: unknown): void {
  response.statusCode = status;
  response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
}
