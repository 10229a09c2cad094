/** Masks the credentials of a run of real services wherever its programs repeat them, as in a body, a row or a log line. */
import { trafficOf, withoutPasswords } from '../../model/data/redaction.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';

/** A shorter one, such as `redis` or `alice`, is also ordinary data. */
const minLength = 12;

export type Mask = <T>(data: T) => T;

/** The function that masks plain data. Credentials are numbered, so that different values stay different. */
export function credentialMask(trace: readonly TraceEntry[]): Mask {
  const sent = trace.flatMap(({ effects }) =>
    effects.flatMap((effect) =>
      effect.type === 'send' ? credentialsIn(trafficOf(effect.envelope.message) ?? '') : [],
    ),
  );
  const credentials = [...new Set(sent)].filter(({ length }) => length >= minLength);
  const starts = [...new Set(credentials.map((one) => one.slice(0, minLength)))];
  const mask = (data: unknown): unknown => {
    if (typeof data === 'string')
      return starts.reduce(
        (text, start) => masked(text, start, credentials),
        withoutPasswords(data),
      );
    if (typeof data !== 'object' || data === null) return data;
    return Array.isArray(data)
      ? data.map(mask)
      : Object.fromEntries(Object.entries(data).map(mask as Mask));
  };
  return mask as Mask;
}

/** What HTTP and Redis define as such. PostgreSQL asks for no password. */
function credentialsIn(bytes: string): string[] {
  const headers = bytes.matchAll(/\r\n(?:proxy-)?authorization: *(?:(\S+) +)?(.+)/gi);
  const logins = bytes.matchAll(
    /(?:\*2\r\n\$4\r\nauth|(?:\*3|hello\r\n\$1\r\n\d)\r\n\$4\r\nauth\r\n\$\d+\r\n.*)\r\n\$\d+\r\n(.+)/gi,
  );
  return [
    ...[...headers].flatMap(([, scheme = '', value = '']) =>
      /^basic$/i.test(scheme) ? [value, passwordOf(value)] : value,
    ),
    ...Array.from(logins, ([, password = '']) => password),
  ];
}

/** Without a password, the user is the key. */
function passwordOf(base64: string): string {
  try {
    return atob(base64).replace(/^[^:]*:(?=.)|:$/, '');
  } catch {
    return '';
  }
}

/** Marks cut long values, so the beginning of a credential counts too, unless it goes on as another value. */
function masked(text: string, start: string, credentials: readonly string[]): string {
  let [done, rest] = ['', text];
  for (let at = rest.indexOf(start); at >= 0; at = rest.indexOf(start)) {
    const lengths = credentials.map((credential) => {
      let length = 0;
      while (length < credential.length && credential[length] === rest[at + length]) length++;
      return length;
    });
    const length = Math.max(...lengths);
    const [found, after] = [rest.slice(at, at + length), rest.slice(at + length)];
    const number = credentials.indexOf(found) + 1;
    done +=
      rest.slice(0, at) +
      (number ? `<credential ${number}>` : /^[\w-]/.test(after) ? found : '***');
    rest = after;
  }
  return done + rest;
}
