/** Draws the current state: nodes, messages in flight and properties. */
import type { PageState } from '../api.ts';
import { type Child, el, type Page } from './dom.ts';
import type { Statecharts } from './statecharts.ts';

type NodeView = PageState['nodes'][number];

export function drawState(page: Page, state: PageState, statecharts: Statecharts): void {
  const { nodes, cuts, flight, properties } = state;
  const orPlaceholder = (items: readonly Child[], placeholder: string): readonly Child[] =>
    items.length > 0 ? items : [el('li', { class: 'faint' }, [placeholder])];
  const cards = nodes.map((node) => nodeCard(page, node, statecharts));
  page.fill('nodes', cards);
  page.setText('cuts', cuts === '' ? '' : `The network is partitioned: ${cuts}`);
  page.fill('flight', orPlaceholder(flight.map(messageItem), 'no messages'));
  statecharts.draw(state);
  page.fill('judgements', orPlaceholder(properties.map(propertyItem), 'The system declares none.'));
}

function nodeCard(page: Page, node: NodeView, statecharts: Statecharts): Child {
  const { id, status, unreachable, hasChanged, summary } = node;
  const parts = [...processParts(page, node, statecharts), ...logParts(node)];
  const badge = status === 'waiting' ? 'waiting for its disk' : status;
  const classes = `node ${status}${hasChanged ? ' changed' : ''}`;
  return el('article', { class: classes, 'data-node': id, 'aria-label': id }, [
    el('h3', {}, [el('span', {}, [id]), el('span', { class: `badge ${status}` }, [badge])]),
    unreachable.length > 0 &&
      el('p', { class: 'obstacle' }, [`cut off from ${unreachable.join(', ')}`]),
    ...(summary === undefined
      ? parts
      : [
          el('p', { class: 'value' }, [summary.state]),
          ...summary.fields.map(([name, value]) =>
            el('p', {}, [el('span', { class: 'faint' }, [`${name} `]), String(value)]),
          ),
          page.details(
            { key: `inside ${id}`, summary: 'processes and log', isOpen: false },
            {},
            parts,
          ),
        ]),
  ]);
}

function processParts(page: Page, node: NodeView, statecharts: Statecharts): readonly Child[] {
  return node.processes.flatMap((process) => {
    const { address, state, isFinal, timers, operation, context } = process;
    const detailsOptions = { key: `context ${address}`, summary: 'context', isOpen: false };
    return [
      address !== node.id && el('p', { class: 'faint' }, [address]),
      el('p', { class: 'value' }, [`${state}${isFinal ? ' (ended)' : ''}`]),
      statecharts.toggle(process),
      ...timers.map(({ name, after }) =>
        el('p', {}, [`timer ${name} `, el('span', { class: 'faint' }, [`(${after})`])]),
      ),
      operation && el('p', {}, [`next operation: ${operation}`]),
      context && page.details(detailsOptions, {}, [el('pre', {}, [context])]),
    ];
  });
}

function logParts({ log, writes }: NodeView): readonly Child[] {
  if (log.length === 0) return [];
  const records = log.map(({ isDurable, process, words }) =>
    el('li', {}, [
      `${isDurable ? '■' : '□'} ${process === '' ? '' : `${process}: `}${words}`,
      el('span', { class: 'faint' }, [isDurable ? ' durable' : ' not durable yet']),
    ]),
  );
  return [
    el('p', { class: 'faint' }, [`log${writes > 0 ? ', a forced write is in progress' : ''}`]),
    el('ul', { class: 'log' }, records),
  ];
}

function messageItem({ from, to, message, copies, obstacle }: PageState['flight'][number]): Child {
  return el('li', {}, [
    `${from} → ${to}: ${message}${copies > 1 ? ` × ${copies}` : ''}`,
    obstacle && el('span', { class: 'obstacle' }, [` – ${obstacle}`]),
  ]);
}

type PropertyView = PageState['properties'][number];

function propertyItem(property: PropertyView): Child {
  const { name, description, status, exercised, note } = property;
  const style = exercised ? status.replace(' ', '-') : 'open';
  return el('li', { 'data-property': name, title: description }, [
    `${name}: `,
    el('span', { class: `status ${style}` }, [statusLabel(property)]),
    el('span', { class: 'note' }, [note]),
  ]);
}

function statusLabel({ status, kind, exercised, isViolatedNow }: PropertyView): string {
  if (status === 'violated') return isViolatedNow ? 'violated' : 'was violated';
  if (status !== 'holds') return status;
  if (kind === 'reachable') return 'reached';
  return exercised ? 'holds' : 'holds, unexercised';
}
