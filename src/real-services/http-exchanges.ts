/** Reads the requests that a server gets, and pairs them with its responses. */
import type { Input, Output } from './node/protocol.ts';

export interface Exchange {
  /** The method and the path, with `:id` for each part that looks like one. */
  readonly route: string;
  readonly status: number;
  /** The start of the body, if it is text. */
  readonly body: () => string;
}

const maxBodyLength = 200;

export class HttpExchanges {
  /** For each accepted connection, the routes of its open requests. */
  readonly #open = new Map<string, string[]>();

  /** The exchanges that a step of the server completes. */
  read({ events }: Input, { actions }: Output): readonly Exchange[] {
    for (const event of events) {
      if (event.type === 'start') this.#open.clear();
      if (event.type === 'incoming') this.#open.set(event.socket, []);
      if (event.type !== 'data' || !this.#open.has(event.socket)) continue;
      const route = routeOf(event.data);
      if (route !== undefined) this.#open.get(event.socket)?.push(route);
    }
    return actions.flatMap((action) => {
      const routes = action.type === 'write' ? this.#open.get(action.socket) : undefined;
      if (action.type !== 'write' || !routes?.length) return [];
      // An interim response, such as 100 Continue, precedes the final one.
      const response = action.data.replace(/^(HTTP\/1\.1 10[023].*?\r\n\r\n)+/s, '');
      const status = /^HTTP\/1\.[01] (\d{3})/.exec(response)?.[1];
      if (status === undefined) return [];
      return {
        route: routes.shift() as string,
        status: Number(status),
        body: () => bodyOf(response),
      };
    });
  }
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

function bodyOf(response: string): string {
  const headLength = response.indexOf('\r\n\r\n');
  const head = response.slice(0, headLength);
  if (headLength < 0 || /^content-encoding:/im.test(head)) return '';
  const bytes = response.slice(headLength + 4, headLength + 10 * maxBodyLength);
  const isChunked = /^transfer-encoding: chunked/im.test(head);
  const text = Buffer.from(
    isChunked ? bytes.replaceAll(/(^|\r\n)[\da-f]+\r\n/g, '') : bytes,
    'latin1',
  )
    .toString()
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return text.length > maxBodyLength ? `${text.slice(0, maxBodyLength)}…` : text;
}
