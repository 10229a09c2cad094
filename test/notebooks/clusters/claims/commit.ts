/** What the sentences on two-phase and three-phase commit claim. Their subject is the node that takes the step. */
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
  processAt,
  sendersOf,
  sends,
} from './claim.ts';

const nodesIn = (names: string): string[] => listed(names.replace(/[Tt]he /, ''));
const logOf = (at: Moment, node = actorOf(at)): string[] =>
  diskOf(at.view, node).map(({ record }) => record);
const isIn = (at: Moment, state: string): boolean =>
  JSON.stringify(processAt(at.view, actorOf(at)).value).includes(`"${state}"`);
const heard = (at: Moment, fields: object): Data[] =>
  deliveries(at.run, { to: actorOf(at), ...fields });
const participants = ({ view }: Moment): number => view.all.length - 1;
const own = (at: Moment): Data => contextAt(at.view, actorOf(at));
const hasDecided = (at: Moment): boolean =>
  logOf(at).some((record) => /^(commit|abort)$/.test(record));
const sendsTo = (at: Moment, type: string, names: string): boolean =>
  sends(at, { type })
    .map(({ to }) => to)
    .join() === nodesIn(names).join();

/** The states that an elected coordinator has collected, with its own. */
const knownStates = (at: Moment): string[] => [
  heard(at, { type: 'PRE_COMMIT' })[0] && own(at).committable ? 'committable' : 'uncertain',
  ...heard(at, { type: 'STATE', epoch: own(at).epoch }).map(({ state }) => state),
];

export const commitClaims: readonly Claim[] = [
  [/^(The coordinator|p\d)/, (at, name) => nodesIn(name)[0] === actorOf(at)],
  [/sends ([A-Z_]+) to (.+)/, sendsTo],
  [/requests the state of (.+)/, (at, names) => sendsTo(at, 'STATE_REQUEST', names)],
  [
    /responds (?:to (.+) )?with ([A-Z]+)/,
    (at, name, type) => sendsTo(at, type, name ?? deliveries(at, {})[0].from),
  ],
  [
    /receives ([A-Z_]+)(?: from (?:the )?(\w+))?/,
    (at, type, from) => deliveries(at, { type, ...(from && { from }) })[0],
  ],
  [
    /restarts with (?:“(\w+)”|nothing) in its log/,
    (at, record) =>
      !at.previous.isUp(actorOf(at)) &&
      (record ? logOf(at).includes(record) : logOf(at).length === 0),
  ],
  [/can do its part/, ({ decision }: Data) => decision.event.type === 'CAN_COMMIT'],
  [
    /forces “(\w+)” to its log/,
    (at, name) => at.view.records(actorOf(at)).tail.some(({ record }: Data) => record === name),
  ],
  [/has “(\w+)” on disk/, (at, record) => logOf(at).includes(record)],
  [/votes (yes|no)/, (at, vote) => sends(at, { type: 'VOTE', yes: vote === 'yes' })[0]],
  [
    /(?:it is|is still) in doubt,? and holds its locks/,
    (at) => logOf(at).includes('prepared') && !hasDecided(at),
  ],
  [
    /it can only ask for the decision/,
    (at) => isIn(at, 'prepared') && sends(at, { type: 'INQUIRE' })[0],
  ],
  [/^p\d has aborted/, (at) => isIn(at, 'aborted')],
  [
    /aborts, which is safe: (?:it has not voted yes|its log is empty)/,
    (at) =>
      logOf(at).length === 0 &&
      at.view.all.every(({ node }) => !logOf(at, node).includes('commit')),
  ],
  [
    /has a yes from every participant/,
    (at) => sendersOf(heard(at, { yes: true })) === participants(at),
  ],
  [/has a no among the votes/, (at) => heard(at, { yes: false })[0]],
  [
    /times out on a missing (vote|ACK)/,
    (at, type) =>
      isTimeout(at) && sendersOf(heard(at, { type: type.toUpperCase() })) < participants(at),
  ],
  [
    /waits for no further ACK/,
    (at) =>
      sendersOf(
        [{ type: 'ACK' }, { type: 'RECOVERING' }, { yes: false }].flatMap((fields) =>
          heard(at, fields),
        ),
      ) === participants(at),
  ],
  [/forgets the transaction/, (at) => isIn(at, 'forgotten')],
  [/remembers no decision/, (at) => !hasDecided(at) || isIn(at, 'forgotten')],
  [/has decided/, (at) => hasDecided(at) || isIn(at, 'aborted')],
  [
    /becomes committable/,
    (at) => own(at).committable && !contextAt(at.previous, actorOf(at)).committable,
  ],
  [/reports to (\w+) that it is (\w+)/, (at, to, state) => sends(at, { to, state })[0]],
  [
    /presumes a crash of (.+?)(?:, and (takes over|expects \w+ to take over))?$/,
    (at, names, next) =>
      nodesIn(names).every((node) => processAt(at.view, node) && !own(at).up.includes(node)) &&
      (next === undefined ||
        (isIn(at, 'following')
          ? next.includes(`p${((own(at).epoch - 1) % participants(at)) + 1}`)
          : next === 'takes over')),
  ],
  [/knows of a committable participant/, (at) => knownStates(at).includes('committable')],
  [
    /knows that every participant it presumes to be up is committable/,
    (at) =>
      own(at).up.every(
        (node: string) =>
          node === 'coordinator' ||
          at.run.some(
            ({ view }) =>
              contextAt(view, node)?.committable ||
              diskOf(view, node).some(({ record }) => record === 'commit'),
          ),
      ),
  ],
  [/learns that a participant has (\w+)/, (at, state) => knownStates(at).includes(state)],
  [
    /has found only uncertain participants/,
    (at) => knownStates(at).every((state) => state === 'uncertain'),
  ],
  [/may decide for the nodes that have restarted/, (at) => actorOf(at) in own(at).returned],
  [
    /has restarted without a decision, and asks the others for it/,
    (at) =>
      at.run.some(({ view }) => !view.isUp(actorOf(at))) &&
      !hasDecided(at) &&
      sends(at, {}).length === participants(at),
  ],
];
