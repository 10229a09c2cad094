/** Parses the parameters `logs` (the initial log of each server) and `standing` (the candidates of each term). */

import { suggestion, UserError } from '../../../model/data/errors.ts';
import type { Address } from '../../../model/machine/effects.ts';
import type { PersistentState } from './core/persistence.ts';
import type { Entry } from './messages.ts';

/**
 * The initial persistent state of each server. A log is written as the terms of its entries: `1.1 - 1.2` is three
 * servers, the second with an empty log. `1=s1,s2` is a configuration entry, and `1=s1,s2/s2,s3` a joint one. `2:x` has
 * the command x, and other entries are no-ops. Each server's currentTerm is the highest term in any log.
 */
export function parseLogs(text: string, servers: number): readonly PersistentState[] {
  const empty: PersistentState = { term: 0, votedFor: null, log: [] };
  if (text.trim() === '') return Array.from({ length: servers }, () => empty);
  const tokens = text.trim().split(/\s+/);
  if (tokens.length !== servers)
    throw new UserError(
      `logs "${text}" lists ${tokens.length} logs, but there are ${servers} servers; give the entry terms of each server, such as "1.1 - 1.2", with - for an empty log`,
      'invalid-parameter',
    );
  const logs = tokens.map((token) => (token === '-' ? [] : token.split('.').map(entryOf)));
  requireSameCommands(text, logs);
  const term = Math.max(0, ...logs.flat().map((entry) => entry.term));
  return logs.map((log) => ({ term, votedFor: null, log }));

  function entryOf(token: string, index: number, logTokens: readonly string[]): Entry {
    const [, head = token, command] = /^(\d+):(.*)$/.exec(token) ?? [];
    if (command !== undefined && !/^\w+$/.test(command))
      throw new UserError(
        `logs "${text}": invalid command "${command}"; use letters, digits and _, such as "1.2:x"`,
        'invalid-parameter',
      );
    const [termText = '', sets] = head.split('=');
    const entryTerm = Number(termText);
    if (
      !/^[1-9]\d*$/.test(termText) ||
      entryTerm < Number.parseInt(logTokens[index - 1] ?? '1', 10)
    )
      throw new UserError(
        `logs "${text}": invalid term "${termText}" in "${logTokens.join('.')}"; terms are non-decreasing integers from 1, such as "1.1.2"`,
        'invalid-parameter',
      );
    if (command !== undefined)
      return {
        term: entryTerm,
        type: 'command',
        command,
        client: null,
        serial: 0,
        isInitial: true,
      };
    if (sets === undefined) return { term: entryTerm, type: 'no-op' };
    const voters = sets.split('/').map((set) => set.split(',').map(requireServer));
    return { term: entryTerm, type: 'configuration', voters, client: null, serial: 0 };
  }

  function requireServer(name: string): Address {
    const names = Array.from({ length: servers }, (_, index) => `s${index + 1}`);
    if (!names.includes(name))
      throw new UserError(
        `logs "${text}": unknown server "${name}" in a configuration${suggestion(name, names)}`,
        'invalid-parameter',
      );
    return name;
  }
}

/** A leader writes one entry at each index. Logs that disagree on it would be reported as a bug of Raft. */
function requireSameCommands(text: string, logs: readonly (readonly Entry[])[]): void {
  const commandOf = (entry: Entry) => (entry.type === 'command' ? entry.command : null);
  for (const [index, entry] of logs.flatMap((log) => [...log.entries()])) {
    const first = logs.map((log) => log[index]).find((other) => other?.term === entry.term);
    if (first !== undefined && commandOf(first) !== commandOf(entry))
      throw new UserError(
        `logs "${text}": the copies of entry ${index + 1} of term ${entry.term} differ; give each the same command, or another term`,
        'invalid-parameter',
      );
  }
}

/** The candidates of each term. `s1 s2,s3 -` means s1 in term 1, s2 and s3 in term 2, and none in term 3. */
export function parseCandidates(
  text: string,
  servers: readonly Address[],
  parameter = 'standing',
): readonly (readonly Address[])[] {
  const tokens = text.trim().split(/\s+/).filter(Boolean);
  return tokens.map((token) => (token === '-' ? [] : token.split(',').map(requireServer)));

  function requireServer(name: string): Address {
    if (!servers.includes(name))
      throw new UserError(
        `${parameter} "${text}": unknown server "${name}"${suggestion(name, servers)}`,
        'invalid-parameter',
      );
    return name;
  }
}
