/** The labels of a space-time diagram. They are wrapped into short lines, so that the lanes can be narrow. */

import type { Message } from '../../model/machine/effects.ts';
import type { WriteResult } from '../../model/relation/decision.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import { isFaultEvent } from '../../model/situation/faults.ts';
import { recordName } from '../../simulator/faults/crash-points.ts';
import { textWidth } from '../page/markup.ts';
import { describeFaultEvent, resumption } from '../story/application-trace.ts';
import type { TimersAndDisks } from '../story/timers-and-disks.ts';
import { formatPayloadValue, truncateText } from '../story/words.ts';
import { timerLabel } from './display-labels.ts';
import type { Box } from './picture-parts.ts';

export const fontSize = 12;
const lineWidth = 112;
/** A label that would need more lines than `maxNarrowLines`, such as an SQL statement, gets wider ones. */
const wideLineWidth = 190;
const maxNarrowLines = 3;
const maxLines = 16;
const maxWordLength = 20;
const maxPayloadLength = 19;
const maxResultLength = 40;

/**
 * Wraps at spaces, after commas and after the dots of a nested state, and inside a word that fills a wide line. Only a
 * text of several hundred characters loses its end.
 */
export function wrapLabel(text: string): readonly string[] {
  const words = text
    .slice(0, 2000)
    .split(/(?<=[ ,])(?! )|(?<=[a-z]\.)(?=[a-z])/i)
    .flatMap(splitLongWord);
  const narrow = fillLines(words, lineWidth);
  const lines = narrow.length <= maxNarrowLines ? narrow : fillLines(words, wideLineWidth);
  return lines.length <= maxLines ? lines : [...lines.slice(0, maxLines - 1), '…'];
}

function splitLongWord(word: string): readonly string[] {
  if (textWidth(word, fontSize) <= wideLineWidth) return [word];
  return word.match(/.{1,12}/gsu) ?? [];
}

function fillLines(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const joined = `${lines.at(-1) ?? ''}${word}`;
    if (lines.length > 0 && textWidth(joined.trimEnd(), fontSize) <= width)
      lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((line) => line.trimEnd()).filter((line) => line !== '');
}

/** The label of a message, such as `2a (ballot 2, v1)`. It takes two lines if it is too wide for one. */
export function messageLines({ type, ...payload }: Message): readonly string[] {
  return withPayload(type, payload);
}

/** The label lines of a log record, such as `vote on disk` and `(ballot 1, v1)`. `phrase` formats the record's name. */
export function recordLines(record: unknown, phrase: (name: string) => string): readonly string[] {
  const name = shortName(record);
  if (typeof record !== 'object' || record === null) return wrapLabel(phrase(name));
  const fields = Object.entries(record).filter(([, value]) => value !== name);
  return withPayload(phrase(name), Object.fromEntries(fields));
}

/** The label of a response, such as `returns 2`. It is empty unless the data of the mark `returned` has a result. */
export function responseLines(data: unknown): readonly string[] {
  const result = (data as { readonly result?: unknown } | null | undefined)?.result;
  if (result === undefined) return [];
  return wrapLabel(`returns ${truncateText(formatPayloadValue(result), maxResultLength)}`);
}

export function shortName(record: unknown): string {
  if (typeof record !== 'object' || record === null)
    return truncateText(formatPayloadValue(record), maxWordLength);
  const name = recordName(record);
  return Object.values(record).includes(name) ? name : 'record';
}

function withPayload(name: string, payload: object): readonly string[] {
  const fields = shortPayload(payload);
  if (fields === '') return wrapLabel(name);
  const fullText = `${name} (${fields})`;
  return textWidth(fullText, fontSize) <= lineWidth
    ? [fullText]
    : [...wrapLabel(name), `(${fields})`];
}

/**
 * Summarizes a payload: all fields if they fit. Otherwise the first number (such as a ballot or a term), the flags, and
 * the first string at any depth, which is usually the value or the command. An ellipsis stands for the other values.
 */
function shortPayload(payload: object): string {
  const entries = Object.entries(payload).filter(([, value]) => value !== undefined);
  const formatField = ([key, value]: readonly [string, unknown]): string =>
    value === null ? `no ${key}` : formatPayloadValue({ [key]: value }).slice(1, -1);
  const fullText = entries.map(formatField).join(', ');
  if (fullText.length <= maxPayloadLength) return fullText;
  const parts = [
    ...entries
      .filter(([, value]) => typeof value === 'number')
      .slice(0, 1)
      .map(formatField),
    ...leavesOf(payload, 'type')
      .filter((value) => typeof value === 'string')
      .slice(0, 1)
      .map(formatPayloadValue),
    ...entries.filter(([, value]) => typeof value === 'boolean').map(formatField),
  ];
  const visible = parts.slice(0, 1).map((part) => truncateText(part, maxPayloadLength));
  for (const part of parts.slice(1))
    if ([...visible, part].join(', ').length <= maxPayloadLength + 1) visible.push(part);
  const text = visible.join(', ');
  const isComplete = visible.length === leavesOf(payload).length;
  return isComplete || text.endsWith('…') ? text : [...visible, '…'].join(', ');
}

/** The values at any depth, in order. An empty list or object is a value too. */
function leavesOf(value: unknown, skippedKey?: string): readonly unknown[] {
  if (value === undefined) return [];
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (entries.length === 0) return [value];
  return entries.flatMap(([key, inner]) => (key === skippedKey ? [] : leavesOf(inner, skippedKey)));
}

/**
 * The box for a step's trigger, and the process in whose lane it is drawn. Undefined if the trigger is a message. With
 * `isBrief`, a record has only its name.
 */
export function triggerOf(
  { decision, atUs }: TraceEntry,
  tracker: TimersAndDisks,
  isBrief: boolean,
): readonly [process: string, box: Box] | undefined {
  const onDisk = ({ node }: WriteResult, kind: Box['kind'], phrase: (name: string) => string) => {
    const record = tracker.nextDurable(node);
    return [
      node,
      { kind, lines: recordLines(isBrief ? shortName(record) : record, phrase) },
    ] as const;
  };
  const event = (verb: string, { type, ...payload }: Message): Box => ({
    kind: 'note',
    lines: withPayload(`${verb} ${type}`, payload),
  });
  switch (decision.type) {
    case 'fire': {
      const { delay } = tracker.timer(decision.process, decision.timer, atUs);
      return [
        decision.process,
        { kind: 'note', lines: wrapLabel(`${timerLabel(decision.process, delay)} fires`) },
      ];
    }
    case 'choose':
      if (decision.event === resumption) return undefined;
      if (isFaultEvent(decision.event))
        return [
          decision.process,
          { kind: 'note', lines: wrapLabel(describeFaultEvent(decision.event)) },
        ];
      return [decision.process, event('chooses', decision.event)];
    case 'invoke': {
      const { type, service } = decision.operation as Message & { readonly service?: unknown };
      const isCall = type === 'REQUEST' && typeof service === 'string';
      return [
        decision.process,
        isCall ? event('requests', { type: service }) : event('request', decision.operation),
      ];
    }
    case 'durable':
      return onDisk(decision, 'disk', (name) => `${name} on disk`);
    case 'loseForce':
      return onDisk(decision, 'crash', (name) => `${name} not on disk`);
    case 'failWrite':
      return onDisk(decision, 'crash', (name) => `cannot write ${name}`);
    case 'loseDisk':
      return [decision.node, { kind: 'crash', lines: ['loses its disk'] }];
    default:
      return undefined;
  }
}
