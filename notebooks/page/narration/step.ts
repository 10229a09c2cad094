/** What a narrator reads from one step of a run, and the sentences for the faults that a reader can inject. */
import type { Narrator } from '../../../src/explorer/cluster/captions.ts';

export type { Narrator };
export type Step = Parameters<Narrator>[0];

/** A call, a response or a cancellation, with the nodes that it travels between. */
interface Traffic {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly key: string;
  readonly service?: string;
  readonly attempt?: string;
  readonly error?: string;
}

export const nodeOf = (address: string): string => address.split('/')[0] ?? address;

const trafficOf = ({ from, to, message }: { from: string; to: string; message: object }) =>
  ({ ...message, from: nodeOf(from), to: nodeOf(to) }) as Traffic;

/** The messages of these types that the step sends to other nodes. */
export const sent = ({ effects }: Step, ...types: readonly string[]): readonly Traffic[] =>
  effects.flatMap((effect) =>
    effect.type === 'send' && types.includes(effect.envelope.message.type)
      ? [trafficOf(effect.envelope)]
      : [],
  );

/** The message that the step delivers, if it has one of these types. */
export const received = ({ decision }: Step, ...types: readonly string[]): Traffic | undefined =>
  decision?.type === 'deliver' && types.includes(decision.message.type)
    ? trafficOf(decision)
    : undefined;

/** The data of the step's first mark with this name, and the node that emitted it. */
export function marked<T = object>(
  { effects }: Step,
  name: string,
): (T & { readonly node: string }) | undefined {
  const mark = effects.find((effect) => effect.type === 'mark' && effect.name === name);
  return mark?.type === 'mark' ? { ...(mark.data as T), node: nodeOf(mark.process) } : undefined;
}

/** The context of the first running process whose address passes the test. */
export function contextOf<T>(
  view: Step['view'],
  test: (address: string) => boolean,
): T | undefined {
  const process = view.all.find(({ up, address }) => up && test(address));
  return process?.up ? (process.context as T) : undefined;
}

/** Narrates crashes, restarts and changes of the network. */
const faultSentence: Narrator = ({ decision }) => {
  switch (decision?.type) {
    case 'crash':
      return `${decision.node} crashes, and loses everything that is not on its disk.`;
    case 'restart':
      return `${decision.node} restarts.`;
    case 'cut':
      return 'The network is cut: messages across the cut are lost.';
    case 'mend':
      return 'The network heals.';
    case 'drop':
      return decision.cause === 'loss'
        ? `A message from ${nodeOf(decision.from)} to ${nodeOf(decision.to)} is lost.`
        : undefined;
    default:
      return undefined;
  }
};

/** Says `opening` before the first step, and then the sentence of the first narrator that has one. */
export const narratorOf =
  (opening: string, narrators: readonly Narrator[]): Narrator =>
  (step) =>
    step.decision === undefined
      ? opening
      : [...narrators, faultSentence].reduce<string | undefined>(
          (sentence, narrator) => sentence ?? narrator(step),
          undefined,
        );
