/** The scripts that programs have loaded. The server holds them with the shim, and keeps them from run to run. */
import { createHash } from 'node:crypto';
import type { Connection } from './connection.ts';
import type { OptionsByCommand } from './options.ts';
import { isError, type Reply, textOf } from './resp.ts';
import { shimmed } from './shim.ts';

export interface Script {
  readonly text: string;
  /** The SHA-1 by which programs know it, and that by which the server does. */
  readonly digest: string;
  readonly shimmedDigest: string;
}

export const digestOf = (text: string): string =>
  createHash('sha1').update(text, 'latin1').digest('hex');

export class Scripts {
  readonly #control: Connection;
  readonly #uncontrolled: OptionsByCommand;
  readonly #compiled = new Map<string, Script>();
  readonly #loaded = new Set<string>();

  constructor(control: Connection, uncontrolled: OptionsByCommand) {
    this.#uncontrolled = uncontrolled;
    this.#control = control;
  }

  /** Returns the server's error if the text does not compile. */
  async compile(text: string): Promise<Script | Reply> {
    const digest = digestOf(text);
    const known = this.#compiled.get(digest);
    if (known !== undefined) return known;
    const replies = await this.#control.exchange(
      [text, shimmed(text, this.#uncontrolled)].map((source) => ['SCRIPT', 'LOAD', source]),
    );
    const failure = replies.find(isError);
    if (failure !== undefined) return failure;
    const script = { text, digest, shimmedDigest: textOf(replies.at(-1)) };
    this.#compiled.set(digest, script);
    return script;
  }

  async load(text: string): Promise<Script | Reply> {
    const script = await this.compile(text);
    if ('digest' in script) this.#loaded.add(script.digest);
    return script;
  }

  find(digest: string): Script | undefined {
    const key = digest.toLowerCase();
    return this.#loaded.has(key) ? this.#compiled.get(key) : undefined;
  }

  flush(): void {
    this.#loaded.clear();
  }
}
