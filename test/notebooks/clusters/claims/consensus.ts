/** What the sentences on Raft and Paxos claim. */
import { durableLog } from '../../../../src/protocols/logs/raft/properties.ts';
import {
  actorOf,
  type Claim,
  contextAt,
  type Data,
  deliveries,
  diskOf,
  isTimeout,
  listed,
  type Moment,
  marks,
  processAt,
  sendersOf,
  sends,
} from './claim.ts';

type View = Moment['view'];

const serverAt = (view: View, node: string): Data =>
  contextAt(view, node) ?? contextAt(view, `${node}/server`);
const after = (at: Moment): Data => serverAt(at.view, actorOf(at));
const before = (at: Moment): Data => serverAt(at.previous, actorOf(at));
const receivedIn = (at: Moment): Data => deliveries(at, {})[0];
const isMajority = (at: Moment, count: number): boolean => 2 * count > after(at).servers.length;

/** `entry` is a text such as `2 (x, term 2)`. */
const has = (log: readonly Data[], entry: string): boolean =>
  log.some(
    ({ command = 'no-op', term }, index) => entry === `${index + 1} (${command}, term ${term})`,
  );
const indexOf = (entry: string): number => Number.parseInt(entry, 10);

const wasOnMajority = (at: Moment, entry: string): boolean =>
  isMajority(
    at,
    after(at).servers.filter((server: string) =>
      at.run.findLast(({ view }) => has(durableLog(view as Data, server), entry)),
    ).length,
  );
const isAnswered = ({ previous, view }: Moment): boolean =>
  processAt(previous, 'c1').in('waiting') && processAt(view, 'c1').in('idle');

export const electionClaims: readonly Claim[] = [
  [
    /^(\w+) has a majority of the votes,? and leads(?: term (\d+))?/,
    (at, to, term = after(at).term) =>
      isMajority(at, 1 + sendersOf(deliveries(at.run, { type: 'Vote', granted: true, to, term }))),
  ],
  [
    /^(\w+) hears (?:from )?no leader, (?:and asks for votes|so it starts term (\d+) and requests votes|times out, and requests votes for term (\d+))/,
    (at, from, term, other) =>
      isTimeout(at) &&
      sends(at, { type: 'RequestVote', from, term: term ?? other ?? after(at).term })[0],
  ],
];

export const raftClaims: readonly Claim[] = [
  ...electionClaims,
  [
    /it appends a no-op and sends it to the others/,
    (at) =>
      sends(at, { type: 'AppendEntries' }).filter(({ entries }) => entries[0]?.type === 'no-op')
        .length ===
      after(at).servers.length - 1,
  ],
  [
    /^(\w+) learns of term (\d+), and steps down/,
    (at, node, term) =>
      processAt(at.previous, node).in('leader') &&
      processAt(at.view, node).in('follower') &&
      deliveries(at, { term })[0],
  ],
  [
    /^(\w+) (votes|does not vote) for (\w+)/,
    (at, node, verb, candidate) =>
      (verb === 'votes') ===
      (serverAt(at.view, node).votedFor === candidate && after(at).term === receivedIn(at).term),
  ],
  [/it is in a later term/, (at) => before(at).term > receivedIn(at).term],
  [
    /it has already voted in this term/,
    (at) => before(at).term === receivedIn(at).term && before(at).votedFor,
  ],
  [
    /its own log is more up to date/,
    (at) => {
      const [{ log }, { last }] = [before(at), receivedIn(at)];
      return (log.at(-1).term - last.term || log.length - last.index) > 0;
    },
  ],
  [
    /^(\w+) has its log on disk, and acknowledges that to (\w+)/,
    (at, from, to) =>
      durableLog(at.view as Data, from).length === after(at).log.length &&
      sends(at, { type: 'Appended', from, to })[0],
  ],
  [
    /^(\w+) appends (\S+) as entry (\d+), not yet committed, and sends AppendEntries to the followers/,
    (at, from, command, index) =>
      after(at).log[Number(index) - 1].command === command &&
      after(at).commit < Number(index) &&
      sends(at, { type: 'AppendEntries', from }).length === after(at).servers.length - 1,
  ],
  [
    /^(\w+) rejects AppendEntries from (\w+): it lacks the preceding entry (\d+) of term (\d+)/,
    (at, to, from, index, term) =>
      deliveries(at, { from, to })[0] &&
      after(at).log[Number(index) - 1]?.term !== Number(term) &&
      !sends(at, { type: 'Appended' })[0],
  ],
  [
    /^(\w+) replaces its entry (.+) with entry (.+) of (\w+)/,
    (at, to, old, entry, from) =>
      deliveries(at, { from, to })[0] &&
      has(before(at).log, old) &&
      !has(after(at).log, old) &&
      has(after(at).log, entry),
  ],
  [
    /^It also discards its later entries/,
    (at) =>
      before(at).log.filter(({ term }: Data, index: number) => after(at).log[index]?.term !== term)
        .length > 1,
  ],
  [
    /^(\w+) copies the log of (\w+) up to entry (.+)/,
    (at, to, from, entry) =>
      deliveries(at, { from, to })[0] && !has(before(at).log, entry) && has(after(at).log, entry),
  ],
  [
    /^A majority has stored entry (.+), but (\w+) does not commit it: it is not of its own term (\d+)/,
    (at, entry, node, term) =>
      wasOnMajority(at, entry) &&
      serverAt(at.view, node).commit < indexOf(entry) &&
      after(at).term === Number(term) &&
      !entry.endsWith(` ${term})`),
  ],
  [
    /^A majority has stored entry (.+), so (\w+) commits it(?: and all before it)?/,
    (at, entry, node) =>
      wasOnMajority(at, entry) &&
      before(at).commit < indexOf(entry) &&
      serverAt(at.view, node).commit === indexOf(entry),
  ],
  [
    /^(\w+) learns from (a heartbeat|the leader) that entry (.+) is committed/,
    (at, to, source, entry) =>
      wasOnMajority(at, entry) &&
      deliveries(at.run, { type: 'AppendEntries', to }).at(-1).commit >= indexOf(entry) &&
      (source === 'the leader' || receivedIn(at).entries.length === 0),
  ],
  [
    /^It executes (.+?)(?:, and responds to (\w+))?$/,
    (at, commands, to) => {
      const named = listed(commands).flatMap((text) => {
        const [command, times = '1'] = text.split(' (');
        return Array(indexOf(times)).fill(command);
      });
      const executed = marks(at, 'applied').flatMap(({ command }) => command ?? []);
      return (
        named.sort().join() === executed.sort().join() &&
        sends(at, { type: 'Response' })[0]?.to === to
      );
    },
  ],
  [/^The client sends a request to (\w+)/, (at, to) => sends(at, { type: 'Request', to })[0]],
  [
    /^The client c1 sends the command (\S+) to (\w+)/,
    (at, command, to) => sends(at, { command, to })[0],
  ],
  [
    /^c1 has no result yet, and sends (\S+) again, to (\w+)/,
    (at, command, to) =>
      sends(at, { command, to })[0] &&
      sends(at.run, { command }).length > 1 &&
      processAt(at.view, 'c1').in('waiting'),
  ],
  [/^The client learns that its request is committed/, isAnswered],
  [
    /^c1 learns that (\S+) is committed/,
    (at, command) =>
      isAnswered(at) &&
      sends(at.run, { type: 'Request' }).at(-1).command === command &&
      marks(at.run, 'applied').some((entry) => entry.command === command),
  ],
  [
    /^c1 ignores a response to (\S+), for which it no longer waits/,
    (at, command) =>
      receivedIn(at).type === 'Response' &&
      !isAnswered(at) &&
      sends(at.run, { command, serial: receivedIn(at).serial })[0],
  ],
];

const votesOf = ({ view }: Moment, node: string): string[] =>
  diskOf(view, node).flatMap(({ record, value, ballot }) =>
    record === 'vote' ? `${value} in ballot ${ballot}` : [],
  );
const promiseOf = ({ view }: Moment, node: string): number =>
  Math.max(...diskOf(view, node).map(({ ballot }) => ballot));

/** There are three acceptors, and p1 proposes v1. */
export const paxosClaims: readonly Claim[] = [
  [
    /^p1 sends Prepare, and asks for promises for ballot (\d+)/,
    (at, ballot) => sends(at, { type: '1a', ballot })[0],
  ],
  [
    /^(\w+) promises to reject ballots below (\d+), and reports (?:its vote for (.+)|that it has not voted)/,
    (at, node, ballot, vote) =>
      promiseOf(at, node) === Number(ballot) && votesOf(at, node).at(-1) === vote,
  ],
  [
    /^p1 has promises from a majority, and sends Accept with (its own|the reported) value v1/,
    (at, whose) => {
      const [{ ballot }] = sends(at, { type: '2a', value: 'v1' });
      const promises = deliveries(at.run, { type: '1b', ballot });
      return (
        sendersOf(promises) >= 2 &&
        promises.every(({ vote }) => vote === null) === (whose === 'its own')
      );
    },
  ],
  [
    /^p1 has not learnt the result, and sends Accept with v1 again/,
    (at) =>
      isTimeout(at) &&
      contextAt(at.view, 'p1/learner').value === null &&
      sends(at, { type: '2a', value: 'v1' })[0],
  ],
  [
    /^(\w+) has its vote for (.+) on disk, and responds with Accepted/,
    (at, from, vote) => votesOf(at, from).includes(vote) && sends(at, { type: '2b', from })[0],
  ],
  [
    /^(\w+) rejects ballot (\d+) of p1, because it has promised ballot (\d+)/,
    (at, node, ballot, promised) =>
      promiseOf(at, node) === Number(promised) && Number(ballot) < Number(promised),
  ],
  [
    /^p1 learns that a majority has voted: (\w+) is chosen/,
    (at, value) =>
      ['a1', 'a2', 'a3'].filter((node) =>
        votesOf(at, node).includes(`${value} in ballot ${receivedIn(at).ballot}`),
      ).length >= 2,
  ],
];
