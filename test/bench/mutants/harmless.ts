/** The mutants that cannot violate any guarantee of the protocol, each with the reason. */
import { readFileSync } from 'node:fs';

/** Lines of harmless.txt: a reason, then indented `SYSTEM MACHINE OPERATOR RULE...`. */
export function harmlessMutants(): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  let reason = '';
  for (const line of readFileSync(new URL('harmless.txt', import.meta.url), 'utf8').split('\n')) {
    if (!line.startsWith(' ')) {
      reason = line;
      continue;
    }
    const [system, machine, operator, ...rules] = line.trim().split(' ');
    for (const rule of rules) reasons.set(`${system} ${machine} ${operator} ${rule}`, reason);
  }
  return reasons;
}
