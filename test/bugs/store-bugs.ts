/** Planted bugs of replicated stores that only their clients observe, each a small change of kv-multi-paxos. */
import { emit } from 'xstate';
import { send } from '../../src/index.ts';
import type {
  ServerContext,
  ServerEvent,
} from '../../src/protocols/logs/multi-paxos/server-state.ts';

interface Step {
  readonly context: ServerContext;
  readonly event: ServerEvent;
}

interface SessionCommand {
  readonly command?: { readonly f: string; readonly key: string };
}

/** The key that a get reads, with or without a session. */
function keyRead({ event }: Step): string | undefined {
  if (event.type !== 'REQUEST') return undefined;
  const { command } = event.command as SessionCommand;
  return command?.f === 'get' ? command.key : undefined;
}

/** The value of the key in one server's state machine. */
function valueAt({ state }: ServerContext, key: string): string {
  const { state: values } = state as { readonly state: Readonly<Record<string, string>> };
  return values[key] ?? '';
}

const ballotOwner = ({ maxBal, servers }: ServerContext): string | undefined =>
  maxBal === 0 ? undefined : servers[(maxBal - 1) % servers.length];

/** Serves reads from the local state of any server for which `canRead` is true, bypassing the log. */
const localReads = (canRead: (context: ServerContext) => boolean) => ({
  provide: {
    server: {
      guards: {
        isApplied: (step: Step) => keyRead(step) !== undefined && canRead(step.context),
      },
      actions: {
        replyAgain: emit((({ context, event }: Step) =>
          send(event.type === 'REQUEST' ? event.from : [], {
            type: 'REPLY',
            command: event.type === 'REQUEST' ? event.command : null,
            result: valueAt(context, keyRead({ context, event }) ?? ''),
          })) as never) as never,
      },
    },
  },
});

export const storeBugs = {
  /** A command that is sent again is executed again. */
  'no-sessions': { parameters: { sessions: false } },
  /** Any server responds to a get, however stale its state is. */
  'reads-of-anybody': localReads(() => true),
  /** A server whose last promise was to its own ballot considers itself the leader, even after it was deposed. */
  'reads-of-deposed-leader': localReads((context) => ballotOwner(context) === context.self),
  /**
   * A retried request that is still in progress is acknowledged immediately, although it is durable only on the leader.
   */
  'acknowledged-alone': {
    provide: {
      server: {
        guards: {
          isApplied: ({ context: { votes, maxBal, log }, event }: Step) =>
            event.type === 'REQUEST' &&
            (event.command as SessionCommand).command !== undefined &&
            votes.some(
              ({ slot, ballot, command }) =>
                slot > log.length &&
                ballot === maxBal &&
                JSON.stringify(command) === JSON.stringify(event.command),
            ),
        },
        actions: {
          replyAgain: emit((({ event }: Step) =>
            send(event.type === 'REQUEST' ? event.from : [], {
              type: 'REPLY',
              command: event.type === 'REQUEST' ? event.command : null,
              result: null,
            })) as never) as never,
        },
      },
    },
  },
} as const;
