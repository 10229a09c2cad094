/** Narrates the ballots of Paxos. The sentences follow the run, whatever the reader does to it. */
import type { Message } from '../../../src/protocols/consensus/paxos/messages.ts';
import type { ProposerContext } from '../../../src/protocols/consensus/paxos/proposer.ts';
import { contextOf, marked, type Narrator, narratorOf, sent } from './step.ts';

export const paxosNarrator = (opening: string): Narrator => narratorOf(opening, [ballots]);

const ballots: Narrator = (step) => {
  const decided = marked<{ value: string }>(step, 'decided');
  if (decided)
    return `${decided.node} learns that a majority has voted: ${decided.value} is chosen.`;
  const [traffic] = sent(step, '1a', '1b', '2a', '2b', 'NACK');
  if (traffic === undefined) return undefined;
  const { from, to } = traffic;
  const message = traffic as unknown as Message;
  switch (message.type) {
    case '1a':
      return `${from} sends Prepare, and asks for promises for ballot ${message.ballot}.`;
    case '1b': {
      const report = message.vote
        ? `its vote for ${message.vote.value} in ballot ${message.vote.ballot}`
        : 'that it has not voted';
      return `${from} promises to reject ballots below ${message.ballot}, and reports ${report}.`;
    }
    case '2a': {
      if (step.decision?.type !== 'deliver')
        return `${from} has not learnt the result, and sends Accept with ${message.value} again.`;
      // A reported vote binds the proposer, even if it is for the value that it wanted anyway.
      const { promises = {} } = contextOf<ProposerContext>(step.previous, step.decision.to) ?? {};
      const last = step.decision.message as Extract<Message, { type: '1b' }>;
      const whose = [...Object.values(promises), last.vote].some(Boolean)
        ? 'the reported'
        : 'its own';
      return `${from} has promises from a majority, and sends Accept with ${whose} value ${message.value}.`;
    }
    case '2b':
      return `${from} has its vote for ${message.value} in ballot ${message.ballot} on disk, and responds with Accepted.`;
    case 'NACK':
      return `${from} rejects ballot ${message.ballot} of ${to}, because it has promised ballot ${message.promised}.`;
    default:
      return undefined;
  }
};
