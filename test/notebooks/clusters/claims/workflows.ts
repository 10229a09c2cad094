/** What the sentences on a workflow claim. A cluster has one order, which calls each operation with one key. */
import {
  actorOf,
  type Claim,
  contextAt,
  type Data,
  deliveries,
  diskOf,
  listed,
  type Moment,
  marks,
  sends,
} from './claim.ts';
import { electionClaims } from './consensus.ts';

const replicas = ['orchestrator1', 'orchestrator2', 'orchestrator3'];

const commandsOf = (entries: readonly Data[] = []): Data[] =>
  entries.flatMap(({ command }) => command ?? []);
const storedCommands = ({ view }: Moment, node: string): Data[] =>
  diskOf(view, `${node}/server`).flatMap(({ entries }) => commandsOf(entries));

function logOf(at: Moment, node = actorOf(at)): readonly Data[] {
  if (node === 'orchestrator') return diskOf(at.view, 'orchestrator/desk');
  const log = contextAt(at.view, `${node}/server`)?.log;
  return (log ? commandsOf(log) : storedCommands(at, node)).flatMap(({ event }) => event ?? []);
}

const keysOf = (at: Moment, service: string): string[] =>
  sends(at.run, { type: 'call', service }).map(({ key }) => key);
const isLogged = (at: Moment, key: unknown, node?: string): boolean =>
  logOf(at, node).some(({ heard }) => heard !== undefined && heard.key === key);
const calls = (at: Moment, names: string): boolean =>
  listed(names).every((service) => sends(at, { type: 'call', service })[0]);
const hasSucceeded = (at: Moment, service: string): boolean =>
  sends(at.run, { type: 'reply', key: keysOf(at, service)[0] }).length > 0;
const isComplete = (at: Moment): boolean =>
  ['shipping.send', 'post.book', 'courier.book'].some((last) => hasSucceeded(at, last));
const isUnlogged = (at: Moment, names: string): boolean =>
  calls(at, names) && listed(names).every((name) => !isLogged(at, keysOf(at, name)[0]));
const keepsKeys = (at: Moment): boolean =>
  sends(at, { type: 'call' }).every(({ service }) => new Set(keysOf(at, service)).size === 1);
const responseOf = (at: Moment, from: string, operation: string): Data =>
  sends(at, {
    from,
    ...(operation !== 'the call' && { key: keysOf(at, `${from}.${operation}`)[0] }),
  })[0];
const isRead = (at: Moment, key: string): boolean =>
  /price|quote/.test(sends(at.run, { type: 'call', key })[0].service);
const isClaimed = (at: Moment, node: string, epoch: string): boolean =>
  replicas.filter((replica) =>
    storedCommands(at, replica).some(
      (command) => command.claimedBy === node && command.epoch === Number(epoch),
    ),
  ).length >= 2;

export const workflowClaims: readonly Claim[] = [
  ...electionClaims,
  [/^A majority has stored the claim of (\w+) to epoch (\d+), so it may run workflows/, isClaimed],
  [/^(\w+) takes over in epoch (\d+): it/, isClaimed],
  [
    /finds an unfinished workflow in its (?:copy of the )?log, and runs it from the first line/,
    (at) =>
      logOf(at).some(({ record }) => record === 'started') &&
      logOf(at).every(({ record }) => record !== 'ended'),
  ],
  [
    /^(\w+) has seen a newer epoch, and drops a call of the deposed leader/,
    (at, to) =>
      deliveries(at.run, { to }).some(({ epoch }) => epoch > deliveries(at, { to })[0].epoch),
  ],
  [
    /^The replay is over: the log has no response of (.+), so (?:each|the) call is sent/,
    isUnlogged,
  ],
  [/with the idempotency key of any earlier attempt/, keepsKeys],
  [
    /^Replay: the workflow gets the response of (\S+) from the log, and the service is not called/,
    (at, name) => isLogged(at, keysOf(at, name)[0]) && !calls(at, name),
  ],
  [
    /^(\w+) knows this idempotency key: it repeats its response, and does not execute (.+) again/,
    (at, node, operation) =>
      responseOf(at, node, operation).key in contextAt(at.previous, `${node}/desk`).store.results &&
      !marks(at, 'effect')[0],
  ],
  [
    /^(\w+) executes (.+), and responds/,
    (at, node, operation) =>
      responseOf(at, node, operation).type === 'reply' &&
      (marks(at, 'effect')[0] || isRead(at, responseOf(at, node, operation).key)),
  ],
  [
    /^(\w+) rejects (.+): (\S+)/,
    (at, node, operation, error) => responseOf(at, node, operation).error === error,
  ],
  [
    /^The order is new, so before the first call/,
    (at) => sends(at.run, { type: 'call' }).every(({ from }) => from === 'client'),
  ],
  [
    /^The response of (\S+) arrives, and before the workflow may continue/,
    (at, name) =>
      deliveries(at, { key: keysOf(at, name)[0] })[0] && !sends(at, { type: 'call' })[0],
  ],
  [
    /the orchestrator forces it to its log/,
    (at) => at.view.records('orchestrator/desk').tail.length > 0,
  ],
  [
    /(\w+) waits until it is in the logs of a majority/,
    (at, node) =>
      contextAt(at.view, `${node}/server`).commit < contextAt(at.view, `${node}/server`).log.length,
  ],
  [/^The workflow has completed/, isComplete],
  [
    /^The workflow ends with the error ([\w-]+)/,
    (at, error) => !isComplete(at) && deliveries(at.run, { error })[0],
  ],
  [/the orchestrator responds to the client/, (at) => sends(at, { to: 'client' })[0]],
  [
    /^\w+ has no response of (.+), and sends the call again with the same key/,
    (at, name) => isUnlogged(at, name) && keepsKeys(at) && keysOf(at, name).length > 1,
  ],
  [
    /^The workflow compensates: it calls (\S+), which undoes (\S+)/,
    (at, name, undone) => calls(at, name) && hasSucceeded(at, undone),
  ],
  [/^The workflow calls (.+?)(?: in parallel)?$/, calls],
  [
    /^The client sends its order to (all orchestrators|the orchestrator)/,
    (at, whom) => sends(at, { from: 'client' }).length === (whom.startsWith('all') ? 3 : 1),
  ],
  [
    /^The client learns that its order has succeeded/,
    (at) => isComplete(at) && deliveries(at, { to: 'client', type: 'reply' })[0],
  ],
  [
    /^The client learns that its order has failed: (\S+)/,
    (at, error) => !isComplete(at) && deliveries(at, { to: 'client', error })[0],
  ],
  [
    /^The response of (\w+) is lost, because (\w+) is down/,
    ({ decision, view }, from, to) =>
      decision?.type === 'drop' && decision.from.startsWith(from) && !view.isUp(to),
  ],
  [
    /the step is done, but the log does not say so/,
    (at: Data) => at.decision.message.type === 'reply' && !isLogged(at, at.decision.message.key),
  ],
];
