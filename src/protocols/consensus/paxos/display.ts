/** Paxos in the cluster view, and the rules that can be switched off there. */
import type { Display } from '../../../model/system/display.ts';
import type { RuleSwitch } from '../../../model/system/system.ts';
import type { Vote } from './messages.ts';

const phaseNames: Readonly<Record<string, string>> = {
  '1a': 'Prepare',
  '1b': 'Promise',
  '2a': 'Accept',
  '2b': 'Accepted',
};

const voteLabel = ({ value, ballot }: Vote): string => `${value} in b${ballot}`;

/** Labels a message with its name from "Paxos Made Simple" and its ballot: `Accept 2 (v1)`, `Promise 2 (v1 in b1)`. */
export const paxosMessageLabel: NonNullable<Display['message']> = (message) => {
  const { ballot, value, vote } = message as Partial<Vote> & { readonly vote?: Vote | null };
  const phase = phaseNames[message.type];
  const content = typeof vote?.value === 'string' ? voteLabel(vote) : value;
  return phase && `${phase} ${ballot}${typeof content === 'string' ? ` (${content})` : ''}`;
};

/** A promise of a later ballot is no vote in it, so the earlier vote keeps its own ballot. */
function acceptorLabel(maxBal: number, vote: Vote | null) {
  if (vote !== null && vote.ballot >= maxBal) return { state: 'accepted', badge: voteLabel(vote) };
  if (maxBal === 0) return { state: 'idle', badge: '' };
  return { state: 'promised', badge: `b${maxBal}${vote ? ` (${voteLabel(vote)})` : ''}` };
}

export const paxosDisplay: Display = {
  hues: {
    preparing: 'amber',
    accepting: 'blue',
    accepted: 'blue',
    promised: 'amber',
    learnt: 'green',
  },
  machines: {
    acceptor: ({ context: { maxBal, vote } }) => ({
      ...acceptorLabel(maxBal, vote),
      fields: {
        promised: maxBal > 0 ? `ballot ${maxBal}` : 'nothing',
        accepted: vote === null ? 'nothing' : `${vote.value} in ballot ${vote.ballot}`,
      },
    }),
    proposer: ({ context: { ballot, value, choice, promises } }) => ({
      badge: ballot > 0 ? `b${ballot}` : '',
      fields: {
        'own value': value,
        proposes: choice ?? 'nothing yet',
        promises: Object.keys(promises).join(', ') || 'none',
      },
    }),
    learner: ({ context: { value } }) => ({ badge: value ?? '' }),
  },
  message: paxosMessageLabel,
};

export const paxosRules: Readonly<Record<string, RuleSwitch>> = {
  'keep-promises': {
    description: 'An acceptor accepts no ballot below the one that it has promised (P1a).',
    disabled: { provide: { acceptor: { guards: { mayVote: () => true } } } },
  },
  'current-ballot-promises': {
    description: 'A proposer counts only the promises for its current ballot.',
    disabled: { provide: { proposer: { guards: { isOfThisBallot: () => true } } } },
  },
};
