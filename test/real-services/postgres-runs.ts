/** Drives the engine of a PostgreSQL node without a simulator. */
import type { Engine, NodeEvent, Output } from '../../src/real-services/node/protocol.ts';
import { protocolVersion } from '../../src/real-services/postgres/connection.ts';
import { Database } from '../../src/real-services/postgres/database.ts';
import type { DatabaseSettings } from '../../src/real-services/postgres/lockstep.ts';
import {
  decode,
  encode,
  errorOf,
  int32,
  queryMessage,
  rowsOf,
  type WireMessage,
} from '../../src/real-services/postgres/wire.ts';

export const create = (...files: string[]): Promise<Database> =>
  Database.create([files.map((sql, index) => ({ name: `${index + 1}.sql`, sql }))]);

/** Begins a run with one session. `ask` returns the values or the error code, once every commit is over. */
export async function startRun(
  engine: Engine<DatabaseSettings>,
  user = 'anyone',
  condition = 'select',
) {
  const outputs: Output[] = [];
  const socket = 's';
  const step = async (...events: NodeEvent<DatabaseSettings>[]): Promise<string> => {
    const output = await engine.step({ now: outputs.length, events });
    outputs.push(output);
    const data = output.actions.map((action) => (action.type === 'write' ? action.data : ''));
    const isLate = output.actions.some(({ type }) => type === 'work');
    return data.join('') + (isLate ? await step({ type: 'worked', socket }) : '');
  };
  const startup = `${int32(protocolVersion)}user\0${user}\0\0`;
  await engine.reset();
  await step(
    { type: 'start', settings: { queries: [{ name: 'c', sql: condition, needsAllRows: false }] } },
    { type: 'incoming', socket, peer: 'app', port: 5432 },
    { type: 'data', socket, data: int32(startup.length + 4) + startup },
  );
  const send = async (messages: WireMessage[]) =>
    decode(await step({ type: 'data', socket, data: messages.map(encode).join('') })).messages;
  const ask = async (sql: string): Promise<string> => {
    const messages = await send([queryMessage(sql)]);
    const error = messages.find(({ type }) => type === 'E');
    return error ? errorOf(error).code : rowsOf(messages).flat().join(' ');
  };
  return { ask, send, outputs };
}
