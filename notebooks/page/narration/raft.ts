/** Narrates the elections and the log replication of Raft. The sentences follow the run, whatever the reader does to it. */
import { commandLabel } from '../../../src/protocols/logs/command-label.ts';
import { lastIndex } from '../../../src/protocols/logs/raft/core/log.ts';
import type { ServerContext } from '../../../src/protocols/logs/raft/core/state.ts';
import type { Message } from '../../../src/protocols/logs/raft/messages.ts';
import { contextOf, marked, type Narrator, narratorOf, received, type Step, sent } from './step.ts';

export const raftNarrator = (opening: string): Narrator =>
  narratorOf(opening, [election, commitment, replication, client]);

/** The message that the step delivers to a server, and that server before and after it. */
function deliveryOf({ decision, previous, view }: Step) {
  if (decision?.type !== 'deliver') return undefined;
  const [before, after] = [previous, view].map((state) =>
    contextOf<ServerContext>(state, (address) => address === decision.to),
  );
  if (before?.log === undefined || after === undefined) return undefined;
  return { ...decision, message: decision.message as Message, before, after };
}

const election: Narrator = (step) => {
  const elected = marked<{ term: number }>(step, 'elected');
  if (elected)
    return `${elected.node} has a majority of the votes and leads term ${elected.term}; it appends a no-op and sends it to the others.`;
  const candidate = marked<{ term: number }>(step, 'candidate');
  if (candidate)
    return `${candidate.node} hears no leader, so it starts term ${candidate.term} and requests votes.`;
  const delivery = deliveryOf(step);
  if (delivery === undefined) return undefined;
  const { from, to, message, before, after } = delivery;
  const wasLeader = step.previous.all.some((one) => one.address === to && one.in('leader'));
  if (wasLeader && after.term > before.term)
    return `${to} learns of term ${after.term}, and steps down.`;
  if (message.type !== 'RequestVote') return undefined;
  return after.term === message.term && after.votedFor === from
    ? `${to} votes for ${from}.`
    : `${to} does not vote for ${from}.`;
};

const commitment: Narrator = (step) => {
  const node = marked(step, 'applied')?.node;
  const server = step.view.all.find(({ address }) => address === node);
  if (!server?.up) return undefined;
  const { commit } = server.context as ServerContext;
  const [response] = sent(step, 'Response');
  if (server.in('leader'))
    return `A majority has entry ${commit}, so ${node} commits it${response ? `, executes it and responds to ${response.to}` : ''}.`;
  const message = deliveryOf(step)?.message;
  const isHeartbeat = message?.type === 'AppendEntries' && message.entries.length === 0;
  return `${node} learns from ${isHeartbeat ? 'a heartbeat' : 'the leader'} that entry ${commit} is committed, and executes it.`;
};

const replication: Narrator = (step) => {
  const [acknowledgement] = sent(step, 'Appended');
  if (acknowledgement && step.decision?.type === 'durable')
    return `${acknowledgement.from} has its log on disk, and acknowledges that to ${acknowledgement.to}.`;
  const delivery = deliveryOf(step);
  if (delivery === undefined) return undefined;
  const { from, to, message, before, after } = delivery;
  const last = lastIndex(after.log);
  const hasGrown = last > lastIndex(before.log);
  if (message.type === 'Request' && hasGrown)
    return `${to} appends ${commandLabel(message.command)} as entry ${last}, not yet committed, and sends it to the followers in AppendEntries.`;
  if (message.type === 'Refused' && sent(step, 'AppendEntries').length > 0)
    return `${from} lacks the preceding entry, so ${to} sends earlier ones.`;
  if (message.type !== 'AppendEntries') return undefined;
  return hasGrown ? `${to} copies the log of ${from} up to entry ${last}.` : undefined;
};

const client: Narrator = (step) => {
  const [request] = sent(step, 'Request');
  if (request)
    return step.decision?.type === 'invoke'
      ? `The client ${request.from} sends a command to ${request.to}.`
      : `${request.from} has no result yet, and sends its command again, to ${request.to}.`;
  const response = received(step, 'Response');
  return response && `${response.to} learns that its command is committed.`;
};
