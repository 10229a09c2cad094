/** Describes faults as lowercase clauses without a full stop, for use in lists and traces. */
import { describeDistribution } from '../../model/data/distribution.ts';
import type {
  CrashFault,
  CrashPoint,
  FailedWriteFault,
  Fault,
  LinkChoice,
  LinkList,
  LostForceFault,
  Span,
} from '../../model/situation/faults.ts';
import { ms } from './words.ts';

/** Describes a fault as a clause, such as `p1 handles nothing from 20 ms on for 300 ms`. */
export function faultClause(fault: Fault): string {
  switch (fault.fault) {
    case 'crash':
      return crashClause(fault);
    case 'restart':
      return `${fault.node} restarts at ${ms(fault.atMs ?? 0)} ms`;
    case 'pause':
      return `${fault.node} handles nothing ${describeSpan(fault)}`;
    case 'slow': {
      const { node, factor = 1, handlingMs = 0 } = fault;
      const slowdown = factor === 1 ? [] : [`takes ${factor} times as long`];
      const perEvent = handlingMs === 0 ? [] : [`takes ${ms(handlingMs)} ms for each event`];
      return `${node} ${[...slowdown, ...perEvent].join(' and ')} ${describeSpan(fault)}`;
    }
    case 'clock-offset':
      return `the clock of ${fault.node} is ${describeShift(fault.byMs, 'ahead', 'behind')} ${describeSpan(fault)}`;
    case 'clock-drift':
      return `the clock of ${fault.node} runs at ${fault.rate} of its rate ${describeSpan(fault)}`;
    case 'clock-jump':
      return `the clock of ${fault.node} jumps ${describeShift(fault.byMs, 'forwards', 'backwards')} ${describeSpan(fault)}`;
    case 'clock-strobe':
      return `the clock of ${fault.node} jumps ${describeShift(fault.byMs, 'forwards', 'backwards')} and back every ${ms(fault.periodMs)} ms ${describeSpan(fault)}`;
    case 'slow-disk':
      return `forced writes of ${fault.node} take ${fault.factor} times as long ${describeSpan(fault)}`;
    case 'lost-force':
      return `the disk of ${fault.node} acknowledges ${writesOf(fault)} without persisting them ${describeSpan(fault)}`;
    case 'failed-write':
      return `${writesOf(fault)} of ${fault.node} fail ${describeSpan(fault)}`;
    case 'read-error':
      return `${fault.node} cannot read its disk ${describeSpan(fault)}`;
    case 'partition':
      return `${describeLinkChoice(fault, 'cut', 'cut off')} ${describeSpan(fault)}`;
    case 'hold':
      return `${describeLinkChoice(fault, 'held', 'held back')} ${describeSpan(fault)}`;
    case 'loss':
    case 'duplication': {
      const share = `${Math.round(fault.probability * 1000) / 10} % of the messages`;
      const effect = fault.fault === 'loss' ? 'are lost' : 'arrive again';
      return `${share}${describeLinkList(fault.links)} ${effect} ${describeSpan(fault)}`;
    }
    case 'delay':
      return `messages${describeLinkList(fault.links)} take longer by ${describeDistribution(fault.by)} ${describeSpan(fault)}`;
    case 'packet-loss':
      return `${Math.round(fault.probability * 1000) / 10} % of the packets${describeLinkList(fault.links)} are lost and sent again after ${ms(fault.resendAfterMs ?? 200)} ms ${describeSpan(fault)}`;
    case 'kill':
      return `${fault.node} is killed ${describeTrigger(fault)}, and refuses connections for ${ms(fault.forMs)} ms`;
    case 'terminate': {
      const grace = fault.graceMs === undefined ? '' : `, has ${ms(fault.graceMs)} ms to exit,`;
      return `${fault.node} gets SIGTERM ${describeTrigger(fault)}${grace} and starts again after ${ms(fault.forMs)} ms`;
    }
    case 'reset':
      return `${fault.node} has ${fault.point ? 'a connection' : 'its connections'} reset ${describeTrigger(fault)}`;
    case 'error':
      if (fault.probability !== undefined)
        return `${fault.node} fails ${Math.round(fault.probability * 1000) / 10} % of its calls ${describeSpan(fault)}`;
      return `${fault.node} fails ${fault.point ? `the ${describeCrashPoint(fault.point)}` : `its first call after ${ms(fault.atMs ?? 0)} ms`}`;
    case 'stall':
      return `${fault.node} gets the ${describeCrashPoint(fault.point)} ${ms(fault.forMs)} ms late`;
    case 'heal': {
      const healed = fault.nodes === undefined ? 'everything' : fault.nodes.join(', ');
      return `${healed} is healed at ${ms(fault.atMs ?? 0)} ms`;
    }
  }
}

/** Describes the event of a crash point, such as `second COMMIT` or `third write of any kind`. */
export function describeCrashPoint({ nth, message, any }: CrashPoint): string {
  const ordinals = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'];
  const ordinal = ordinals[nth - 1] ?? `${nth}th`;
  return message === undefined ? `${ordinal} ${any}` : `${ordinal} ${message}`;
}

function writesOf({ probability = 1 }: LostForceFault | FailedWriteFault): string {
  return probability === 1
    ? 'forced writes'
    : `${Math.round(probability * 1000) / 10} % of the forced writes`;
}

function describeTrigger({ atMs, point }: Pick<CrashFault, 'atMs' | 'point'>): string {
  return point === undefined
    ? `at ${ms(atMs ?? 0)} ms`
    : `right ${point.moment} the ${describeCrashPoint(point)}`;
}

function crashClause(fault: CrashFault): string {
  const { node, forMs, loseDisk, tail } = fault;
  const timeText = describeTrigger(fault);
  const disk = loseDisk === true ? ', loses its disk' : '';
  const restartText = forMs === undefined ? 'stays down' : `restarts after ${ms(forMs)} ms`;
  return `${node} crashes ${timeText}${disk} and ${restartText}${describeTail(tail)}`;
}

function describeTail(tail: CrashFault['tail']): string {
  switch (tail) {
    case 'lost':
      return ', losing its unforced records';
    case 'kept':
      return ', keeping all its records';
    case 'torn':
      return ', with a torn record';
    default:
      return '';
  }
}

function describeLinkChoice(choice: LinkChoice, linkVerb: string, nodeVerb: string): string {
  const { groups, direction, shape } = choice;
  if (groups !== undefined) {
    const sides = groups.map((group) => group.join(', ')).join(' | ');
    if (direction === undefined) return `${sides} ${nodeVerb} from the others`;
    return `messages ${direction === 'out' ? 'from' : 'to'} ${groups[0]?.join(', ')} are ${linkVerb}`;
  }
  if (shape !== undefined) {
    const nodesNote = choice.nodes === undefined ? '' : ` of ${choice.nodes.join(', ')}`;
    return `links${nodesNote} are ${linkVerb} in the shape ${shape}`;
  }
  return `messages${describeLinkList(choice.links)} are ${linkVerb}`;
}

function describeLinkList(links: LinkList | undefined): string {
  if (links === undefined) return '';
  return ` over ${links.map(([from, to]) => `${from}->${to}`).join(' ')}`;
}

function describeShift(byMs: number, forward: string, backward: string): string {
  return `${ms(Math.abs(byMs))} ms ${byMs < 0 ? backward : forward}`;
}

function describeSpan({ atMs = 0, forMs, repeat }: Span): string {
  const durationText = forMs === undefined ? '' : ` for ${ms(forMs)} ms`;
  const repeatNote =
    repeat === undefined ? '' : `, ${repeat.times} times, every ${ms(repeat.everyMs)} ms`;
  return `from ${ms(atMs)} ms on${durationText}${repeatNote}`;
}
