/** Reads what a client sends: its start-up packets, and then batches of messages that the server answers as a whole. */
import { protocolVersion } from './connection.ts';
import { type Statement, splitStatements } from './sql-text.ts';
import { decode, flushMessage, Reader, toBytes, toText, type WireMessage } from './wire.ts';

/** A statement that a batch executes. */
export interface Execution {
  readonly statement: Statement;
  readonly parameters: readonly (string | null)[];
}

export interface Batch {
  readonly type: 'batch';
  /** Rewritten for virtual time. The last is a Query, a Sync or a Flush. */
  readonly messages: readonly WireMessage[];
  readonly executions: readonly Execution[];
  /** Set if a transaction ends in its midst. The parts are sent one by one, so that each commit takes its time. */
  readonly parts?: readonly Batch[];
  /** Whether it comes from a Query of several statements, which share a transaction block. */
  readonly isBlock?: boolean;
}

export interface Login {
  readonly user: string;
  readonly database?: string;
  readonly settings: Readonly<Record<string, string>>;
}

export type ClientRequest =
  | Batch
  | ({ readonly type: 'startup' } & Login)
  /** A request for TLS, or else for GSS encryption. */
  | { readonly type: 'encryption'; readonly isTls: boolean }
  | { readonly type: 'cancel'; readonly session: number }
  | { readonly type: 'terminate' }
  | { readonly type: 'unsupported'; readonly facility: string };

const cancelCode = 80_877_102;
const tlsCode = 80_877_103;
const encryptionCodes = [tlsCode, 80_877_104];

const parse = (bytes: string): readonly Statement[] => splitStatements(toText(bytes));

const rewritten = (statements: readonly Statement[]): string =>
  `${toBytes(statements.map((statement) => statement.rewritten).join(';'))}\0`;

export class Frontend {
  #input = '';
  #hasStarted: boolean;
  /** Whether a statement has been parsed, and none bound since. */
  #awaitsBind = false;
  #messages: WireMessage[] = [];
  #executions: Execution[] = [];
  /** For each execution, the index of its first message. */
  #starts: number[] = [];
  readonly #prepared = new Map<string, readonly Statement[]>();

  constructor(hasStarted = false) {
    this.#hasStarted = hasStarted;
  }

  /** Whether nothing that the client has sent awaits more. */
  get isAtRest(): boolean {
    return (
      this.#hasStarted && this.#input === '' && this.#messages.length === 0 && !this.#awaitsBind
    );
  }

  /** The requests that these bytes complete. */
  read(data: string): ClientRequest[] {
    this.#input += data;
    const requests: ClientRequest[] = [];
    while (!this.#hasStarted) {
      const request = this.#readStartup();
      if (request === undefined) return requests;
      requests.push(request);
    }
    const { messages, rest } = decode(this.#input);
    this.#input = rest;
    return [...requests, ...messages.flatMap((message) => this.#readMessage(message) ?? [])];
  }

  #readStartup(): ClientRequest | undefined {
    if (this.#input.length < 8) return undefined;
    const reader = new Reader(this.#input);
    const [length, code] = [reader.int32(), reader.int32()];
    const isKnown =
      [cancelCode, ...encryptionCodes].includes(code) || code >> 16 === protocolVersion >> 16;
    if (!isKnown || length < 8) {
      this.#input = '';
      return { type: 'unsupported', facility: 'a protocol other than PostgreSQL’s' };
    }
    if (this.#input.length < length) return undefined;
    const body = this.#input.slice(8, length);
    this.#input = this.#input.slice(length);
    if (encryptionCodes.includes(code)) return { type: 'encryption', isTls: code === tlsCode };
    if (code === cancelCode) return { type: 'cancel', session: reader.int32() };
    this.#hasStarted = true;
    const pairs = [...toText(body).matchAll(/([^\0]+)\0([^\0]*)\0/g)];
    const {
      user = '',
      database,
      options = '',
      ...settings
    } = Object.fromEntries(pairs.map(([, name, value]) => [name, value]));
    for (const [, name = '', value] of options.matchAll(/(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)/g))
      settings[name.replaceAll('-', '_')] = value.replaceAll(/\\(.)/g, '$1');
    return { type: 'startup', user, database: database || user, settings };
  }

  #readMessage({ type, body }: WireMessage): ClientRequest | undefined {
    if (type === 'X') return { type: 'terminate' };
    if (!'QPBDECHS'.includes(type))
      return { type: 'unsupported', facility: `the protocol message ${JSON.stringify(type)}` };
    const reader = new Reader(body);
    if (type === 'Q') {
      const statements = parse(reader.string());
      this.#messages.push({ type, body: rewritten(statements) });
      this.#executions.push(...statements.map((statement) => ({ statement, parameters: [] })));
    } else if (type === 'P') {
      const name = reader.string();
      const statements = parse(reader.string());
      this.#prepared.set(name, statements);
      const types = body.slice(reader.offset);
      this.#messages.push({ type, body: `${name}\0${rewritten(statements)}${types}` });
    } else this.#messages.push({ type, body });
    if ('PBQ'.includes(type)) this.#awaitsBind = type === 'P';
    if (type === 'B') this.#readBind(reader);
    if (!'QSH'.includes(type)) return undefined;
    const [messages, executions, starts] = [this.#messages, this.#executions, this.#starts];
    [this.#messages, this.#executions, this.#starts] = [[], [], []];
    const isQuery = type === 'Q' && messages.length === 1;
    const isBlock = isQuery && executions.length > 1;
    const batch: Batch = { type: 'batch', messages, executions, isBlock };
    const cuts = cutsOf(executions);
    if (cuts.length === 1 || (type === 'Q' && !isQuery)) return batch;
    const parts = cuts.map((first, index): Batch => {
      const next = cuts[index + 1];
      const own = executions.slice(first, next);
      const sent = isQuery
        ? [{ type, body: rewritten(own.map(({ statement }) => statement)) }]
        : messages.slice(starts[first], next && starts[next]).concat(next ? [flushMessage] : []);
      return { ...batch, messages: sent, executions: own };
    });
    return { ...batch, parts };
  }

  #readBind(reader: Reader): void {
    reader.string();
    const statements = this.#prepared.get(reader.string()) ?? [];
    reader.bytes(2 * reader.int16());
    const parameters = reader.values();
    const start = this.#messages.findLastIndex(({ type }) => type === 'E') + 1;
    this.#starts.push(...statements.map(() => start));
    this.#executions.push(...statements.map((statement) => ({ statement, parameters })));
  }
}

/** The executions that begin a part: the first, each commit, and whatever follows the end of a transaction. */
const cutsOf = (executions: readonly Execution[]): number[] => [
  0,
  ...executions.flatMap(({ statement }, index) => {
    const previous = executions[index - 1]?.statement;
    return previous && (statement.control === 'commit' || endsTransaction(previous)) ? [index] : [];
  }),
];

export const endsTransaction = ({ control }: Statement): boolean =>
  control === 'commit' || control === 'rollback';

/** Whether it changes no table and takes no snapshot. */
export const isPassive = ({ control, verb }: Statement): boolean =>
  control !== undefined ||
  /^(set|reset|show|lock|listen|unlisten|notify|discard|deallocate|close|checkpoint)$/.test(verb);
