/** Names a segment after what it carries, so that metrics and crash points speak of requests and statements. */
import { labelOfCommand } from '../redis/labels.ts';

/** The label of bytes that are neither SQL nor the start of a Redis command or an HTTP message. */
export const dataLabel = 'data';

export function labelOf(data: string, isToDatabase: boolean): string {
  if (isToDatabase) {
    const verb = /^(?:Q.{4}|P.{4}[^\0]*\0)[\s(]*([a-z]+)/is.exec(data)?.[1];
    return `SQL ${verb?.toLowerCase() ?? (/^[PBQ]/.test(data) ? 'statement' : 'session')}`;
  }
  const command = labelOfCommand(data);
  if (command !== undefined) return command;
  // The rest of a path often has ids, which would give every request its own name.
  const [, method, path, status] =
    /^(?:([A-Z]+) (\/(?:(?:api|v\d+)\/)*[a-z_-]*)\S* HTTP\/1|HTTP\/1\.\d (\d{3}))/.exec(data) ?? [];
  if (method !== undefined) return `${method} ${path}`;
  return status === undefined ? dataLabel : `HTTP ${status}`;
}
