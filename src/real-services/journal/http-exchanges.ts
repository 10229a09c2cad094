/** Reads the requests that a server gets, and pairs them with its responses. */
import type { Input, Output } from '../node/protocol.ts';

export interface Exchange {
  /** The method and the path, with `:id` for each part that looks like one. */
  readonly route: string;
  /** The operation of GraphQL or the method of JSON-RPC, many of which share a route. */
  readonly procedure: string | undefined;
  readonly status: number;
  /** Whether the body has an error and no data, whatever the status. */
  readonly reportsError: boolean;
  /** The start of the body, if it is text. */
  readonly body: () => string;
}

const maxBodyLength = 200;

/** So much of a request is searched for its procedure. */
const maxRequestLength = 8192;

export class HttpExchanges {
  /** For each accepted connection, its open requests. */
  readonly #open = new Map<string, { readonly route: string; text: string }[]>();

  /** The exchanges that a step of the server completes. */
  read({ events }: Input, { actions }: Output): readonly Exchange[] {
    for (const event of events) {
      if (event.type === 'start') this.#open.clear();
      if (event.type === 'incoming') this.#open.set(event.socket, []);
      if (event.type !== 'data' || !this.#open.has(event.socket)) continue;
      const route = routeOf(event.data);
      if (route !== undefined) this.#open.get(event.socket)?.push({ route, text: '' });
      const request = this.#open.get(event.socket)?.at(-1);
      if (request) request.text += event.data.slice(0, maxRequestLength - request.text.length);
    }
    return actions.flatMap((action) => {
      const requests = action.type === 'write' ? this.#open.get(action.socket) : undefined;
      if (action.type !== 'write' || !requests?.length) return [];
      const response = finalResponse(action.data);
      const status = statusOf(response);
      if (status === undefined) return [];
      const { route = '', text = '' } = requests.shift() ?? {};
      return {
        route,
        procedure: procedureOf(text),
        status,
        reportsError:
          /"(errors?|fail(ed|ure)?|ok|success)"/i.test(response) && isError(bodyOf(response)),
        body: () => excerptOf(bodyOf(response)),
      };
    });
  }
}

/** An interim response, such as 100 Continue, precedes the final one. */
export const finalResponse = (data: string): string =>
  data.replace(/^(HTTP\/1\.1 10[023].*?\r\n\r\n)+/s, '');

/** The status of the response with which the bytes begin, if they do. */
export function statusOf(data: string): number | undefined {
  const digits = /^HTTP\/1\.[01] (\d{3})/.exec(data)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The route of the request with which the bytes begin, if they do. */
export function routeOf(data: string): string | undefined {
  const [, method, path] = /^([A-Z]+) ([^\s?]+)(?:\?\S*)? HTTP\/1\.[01]\r\n/.exec(data) ?? [];
  return path && `${method} ${withoutIds(path)}`;
}

const withoutIds = (path: string): string =>
  path
    .split('/')
    .map((part) => (/\d|^.{25}/.test(part) && !/^(v\d+|oauth2|2fa)$/.test(part) ? ':id' : part))
    .join('/');

export function procedureOf(request: string): string | undefined {
  if (request.includes('"jsonrpc"')) return /"method":\s*"([^"]+)"/.exec(request)?.[1];
  const firstField = /"query":\s*"(?:\s|\\n)*(?:(?:query|mutation)\b[^{"]*)?\{(?:\s|\\[nrt])*(\w+)/;
  return (/"operationName":\s*"(\w+)"/.exec(request) ?? firstField.exec(request))?.[1];
}

/** The conventions of GraphQL, of JSON-RPC, of JSend, and of `{ ok: false }`. */
function isError(body: string): boolean {
  const isFilled = (value: unknown): boolean =>
    typeof value === 'object' && value !== null
      ? Object.values(value).some((field) => field !== null)
      : typeof value === 'string'
        ? value !== ''
        : value === true;
  try {
    const { errors, error, data, ok, success, status } = JSON.parse(body) as Record<
      string,
      unknown
    >;
    if (typeof (ok ?? success) === 'boolean') return !(ok ?? success);
    if (typeof status === 'string' && /^(error|fail(ed|ure)?)$/i.test(status)) return true;
    return (isFilled(errors) || isFilled(error)) && !isFilled(data);
  } catch {
    return false;
  }
}

function bodyOf(response: string): string {
  const headLength = response.indexOf('\r\n\r\n');
  const head = response.slice(0, headLength);
  if (headLength < 0 || /^content-encoding:/im.test(head)) return '';
  const bytes = response.slice(headLength + 4);
  const isChunked = /^transfer-encoding: chunked/im.test(head);
  return Buffer.from(
    isChunked ? bytes.replaceAll(/(^|\r\n)[\da-f]+\r\n/g, '') : bytes,
    'latin1',
  ).toString();
}

function excerptOf(body: string): string {
  const text = body
    .slice(0, 10 * maxBodyLength)
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return text.length > maxBodyLength ? `${text.slice(0, maxBodyLength)}…` : text;
}
