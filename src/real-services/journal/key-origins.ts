/** No spelling tells the name in a Redis key from its id. So keys are alike if they were created alike, and the same conditions read them. */
import type { RowChanges } from '../node/protocol.ts';
import { identityOf, type StoreRequest } from './identity.ts';

interface Command extends StoreRequest {
  readonly arguments?: unknown;
  readonly changed?: readonly string[];
}

interface Origin {
  /** The command or script. A key of the set-up has none. */
  readonly creator: string | undefined;
  readonly patterns: readonly string[];
}

export class KeyOrigins {
  readonly #patterns: readonly string[];
  readonly #matching = new Map<string, readonly string[]>();
  readonly #creators = new Map<string, string>();

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns;
  }

  record(commands: readonly Command[], changes: readonly RowChanges[]): void {
    for (const { name, isNew } of changes) {
      const command = isNew && commands.find(({ changed }) => changed?.includes(name));
      if (command) this.#creators.set(name, creatorOf(command));
    }
  }

  of(key: string): Origin {
    const patterns =
      this.#matching.get(key) ?? this.#patterns.filter((pattern) => matches(pattern, key));
    this.#matching.set(key, patterns);
    return { creator: this.#creators.get(key), patterns };
  }
}

function creatorOf(command: Command): string {
  const options = command.command === 'SET' ? (command.arguments as string[]).slice(2) : [];
  return options.some((option) => /^nx$/i.test(option)) ? 'SETNX' : identityOf(command);
}

/** `*` in the pattern matches any text. */
export function matches(pattern: string, name: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/[^\w]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(name);
}
