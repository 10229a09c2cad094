/** Applies schema files to the new database, as psql and the migration tools would. */
import { UserError } from '../../model/data/errors.ts';
import { type Connection, SqlError } from './connection.ts';
import type { SchemaFile } from './schema-files.ts';
import { databaseName, type Statement, statementOf } from './sql-text.ts';
import { endOfLine, nextStatement, sqlString } from './sql-tokens.ts';

interface Step {
  readonly statement: Statement;
  readonly offset: number;
  /** The rows after `COPY ... FROM stdin`. */
  readonly data?: string;
}

/** The errors of statements that work only outside a transaction block, or after the commit of earlier ones. */
const needsCommit = ['25001', '2D000', '55P04', '55006', '53200'];

/** What a dump says although it is already so, or only a newer server knows. psql would report it and go on. */
const redundant =
  /^(create (role postgres|schema public)|set (transaction|idle_session)_timeout = 0)$/i;

/** The commands of psql that do not affect the database. */
const harmlessCommand =
  /^\\((un)?restrict|echo|timing|encoding\s+(utf-?8|sql_ascii)|set\s+(ON_ERROR_STOP|VERBOSITY|QUIET|ECHO))\b/i;

const databaseSettings = `select set_config(split_part(entry, '=', 1), substr(entry, strpos(entry, '=') + 1), false)
  from pg_db_role_setting s join pg_database d on d.oid = setdatabase, unnest(setconfig) entry
  where datname = current_database() and setrole = 0 and entry ~* '^(search_path|timezone|\\w+\\.)'`;

export class SchemaLoader {
  readonly #session: Connection;
  /** The databases that the schema creates. The node's database stands for the first, and no program reaches the others. */
  readonly #created: string[] = [];
  #connected: string | undefined;

  constructor(session: Connection) {
    this.#session = session;
  }

  /** Applies the files of one argument of `postgres`. The next one sees the database's settings, as a new connection would. */
  async apply(files: readonly SchemaFile[]): Promise<void> {
    for (const file of files) {
      await this.#applyFile(file);
      // A dump changes search_path.
      await this.#session.query('reset search_path');
    }
    await this.#session.query(databaseSettings);
  }

  /** A file is one transaction, unless it has its own. */
  async #applyFile({ name, sql }: SchemaFile): Promise<void> {
    const session = this.#session;
    let offset = sql.length;
    try {
      const steps = stepsOf(sql);
      const isWrapped = !steps.some(({ statement }) => /^(begin|start)$/.test(statement.verb));
      for (const step of steps) {
        offset = step.offset;
        if (isWrapped && session.status === 'I') await session.query('begin');
        await this.#applyStep(step, isWrapped);
      }
      if (session.status !== 'I') await session.query('commit');
    } catch (error) {
      if (!(error instanceof SqlError || error instanceof UserError)) throw error;
      const line = sql.slice(0, offset).split('\n').length;
      const isPlaceholder = error.message.includes('at or near "$"') && sql.includes('${', offset);
      const hint = isPlaceholder ? '; fill in the placeholders, or use the output of pg_dump' : '';
      throw new UserError(`${name}, line ${line}: ${error.message}${hint}`, 'real-service-failed');
    }
  }

  async #applyStep({ statement, data }: Step, mayCommit: boolean): Promise<void> {
    const session = this.#session;
    const sql = this.#sqlOf(statement, data);
    if (sql === undefined) return;
    for (;;) {
      const isControl =
        statement.control !== undefined || /^set\s+(local\s+)?transaction\b/i.test(sql);
      const isGuarded = session.status === 'T' && !isControl;
      if (isGuarded) await session.query('savepoint counterpoint');
      try {
        await (data === undefined ? session.query(sql) : session.copy(sql, data));
        if (isGuarded) await session.query('release counterpoint');
        return;
      } catch (error) {
        if (!(error instanceof SqlError) || isControl) throw error;
        if (isGuarded) await session.query('rollback to counterpoint; release counterpoint');
        if (redundant.test(statement.text)) return;
        const role = /^role "(.*)" does not exist$/s.exec(error.message)?.[1];
        if (role !== undefined)
          await session.query(`select counterpoint.imply_role(${sqlString(role)})`);
        else if (isGuarded && mayCommit && needsCommit.includes(error.code))
          await session.query('commit');
        else throw error;
      }
    }
  }

  /** What to send for a statement, if anything. */
  #sqlOf(
    { text, rewritten, unsupported }: Statement,
    data: string | undefined,
  ): string | undefined {
    if (text.startsWith('\\')) return void this.#runCommand(text);
    if (unsupported !== undefined && data === undefined)
      throw new UserError(
        unsupported === 'COPY'
          ? 'COPY is simulated only FROM stdin, with its rows in the file, as pg_dump writes it'
          : `${unsupported} is not simulated`,
      );
    const [, verb = '', quoted = ''] =
      /^(create|drop|alter|grant|revoke|comment)\s+(?:[\w\s,]*\bon\s+)?database\s+(?:if\s+exists\s+)?("[^"]+"|\w+)/i.exec(
        text,
      ) ?? [];
    const name = quoted.replaceAll('"', '').toLowerCase();
    if (/^create$/i.test(verb)) this.#created.push(name);
    if (this.#created.indexOf(name) > 0) return text;
    if (!/^(create|drop)$/i.test(verb)) return rewritten;
    const owner = /\sowner\s*=?\s*("[^"]+"|\w+)/i.exec(text)?.[1];
    return owner && `alter database ${databaseName} owner to ${owner}`;
  }

  #runCommand(text: string): void {
    if (harmlessCommand.test(text)) return;
    const target = /^\\c(?:onnect)?\s+(.*?);?$/.exec(text)?.[1];
    if (target === undefined)
      throw new UserError(
        `${text} is a command of psql, not SQL; replace it, or use the output of pg_dump`,
      );
    // pg_dumpall visits the databases that every server has.
    if (target === 'template1' || target === 'postgres') return;
    this.#connected ??= target;
    if (target !== this.#connected)
      throw new UserError(
        `the schema connects to ${this.#connected} and to ${target}, but a node has one database; give each its own postgres() node`,
      );
  }
}

function stepsOf(sql: string): Step[] {
  const steps: Step[] = [];
  for (let offset = 0; ; ) {
    const next = nextStatement(sql, offset, true);
    if (next === undefined) return steps;
    const step = { statement: statementOf(next.tokens), offset: next.start };
    offset = next.end;
    const isCopy = /^copy\b.*\bfrom\s+stdin\b/is.test(step.statement.text);
    const start = isCopy ? endOfLine(sql, offset) : offset;
    const terminator = /^\\\.\r?$/gm;
    terminator.lastIndex = start;
    const end = isCopy && terminator.exec(sql);
    if (end) offset = terminator.lastIndex;
    steps.push(end ? { ...step, data: sql.slice(start, end.index) } : step);
  }
}
