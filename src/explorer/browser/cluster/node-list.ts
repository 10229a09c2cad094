/** The list next to the cluster diagram: each node's fields, logs, queues and buttons. */
import type { DisplayCell } from '../../../model/system/display.ts';
import type {
  ClusterAction,
  Frame,
  Links,
  NodePanel,
  ProcessPanel,
} from '../../cluster/protocol.ts';
import { button, type Child, el } from '../dom.ts';
import { bySite } from './ring.ts';

const numberedHues = ['slate', 'blue', 'amber', 'violet', 'teal', 'pink', 'green'];

export class NodeList {
  readonly element = el('ul', { class: 'nodes' }, []);
  readonly #rows: ReadonlyMap<string, NodeRow>;
  #frame: Frame | undefined;

  constructor(panels: readonly NodePanel[], dispatch: (action: ClusterAction) => void) {
    const ids = panels.map(({ id }) => id);
    this.#rows = new Map(bySite(panels).map(({ id }) => [id, new NodeRow(id, ids, dispatch)]));
    for (const { element } of this.#rows.values()) this.element.append(element);
  }

  draw(frame: Frame): void {
    if (frame === this.#frame) return;
    this.#frame = frame;
    for (const node of frame.nodes) this.#rows.get(node.id)?.draw(node, frame.cuts);
  }
}

/** One node's row in the list. Its buttons are never re-created, so that they keep the focus during playback. */
class NodeRow {
  readonly element: HTMLElement;
  readonly #summary = el('span', { class: 'summary' }, []);
  readonly #details = el('div', { class: 'details' }, []);
  readonly #powerButton: HTMLButtonElement;
  readonly #networkButton: HTMLButtonElement;
  readonly #requestButton: HTMLButtonElement;
  readonly #links: Links;
  #node: NodePanel | undefined;
  #cuts: Links = [];
  #key = '';

  constructor(id: string, ids: readonly string[], dispatch: (action: ClusterAction) => void) {
    const links = ids.flatMap(
      (peer): Links =>
        peer === id
          ? []
          : [
              [id, peer],
              [peer, id],
            ],
    );
    this.#powerButton = button({}, [], () =>
      dispatch({ type: this.#node?.isUp ? 'crash' : 'restart', node: id }),
    );
    this.#networkButton = button({ hidden: ids.length > 1 ? undefined : '' }, [], () =>
      dispatch(this.#isIsolated() ? { type: 'heal', links: this.#cuts } : { type: 'cut', links }),
    );
    this.#requestButton = button(
      { hidden: '', 'aria-label': `Send request from ${id}` },
      ['Send request'],
      () => {
        const [request] = this.#node?.requests ?? [];
        if (request !== undefined) dispatch({ type: 'request', process: request.process });
      },
    );
    this.#links = links;
    const buttons = el('span', { class: 'buttons' }, [
      this.#requestButton,
      this.#powerButton,
      this.#networkButton,
    ]);
    const head = el('div', { class: 'head' }, [el('b', {}, [id]), this.#summary, buttons]);
    this.element = el('li', { 'data-row': id }, [head, this.#details]);
  }

  #isIsolated(): boolean {
    return this.#cuts.length === this.#links.length;
  }

  draw(node: NodePanel, cuts: Links): void {
    const { id, isUp, state, hue, badge, processes, disk, requests } = node;
    this.#node = node;
    this.#cuts = cuts.filter((link) => link.includes(id));
    const key = JSON.stringify([node, this.#cuts]);
    if (key === this.#key) return;
    this.#key = key;
    this.element.className = isUp ? '' : 'down';
    setLabel(this.#powerButton, isUp ? 'Crash' : 'Restart', id);
    setLabel(this.#networkButton, this.#isIsolated() ? 'Reconnect' : 'Isolate', id);
    this.#requestButton.hidden = !node.isClient;
    this.#requestButton.setAttribute('aria-disabled', String(requests.length === 0));
    this.#requestButton.title = requests[0]?.label ?? 'It is busy, or has no more requests to send';
    this.#summary.replaceChildren(
      el('span', { class: `state ${isUp ? hue : 'red'}` }, [state]),
      ` ${isUp ? badge : '(last state shown)'}`,
    );
    // The row's summary already shows the state of the node's main process.
    const isMain = (process: ProcessPanel, index: number): boolean =>
      isUp && index === 0 && (process.name === '' || process.state === state);
    this.#details.replaceChildren(
      ...processes.flatMap((process, index) => processLines(process, isMain(process, index))),
    );
    if (disk.length > 0) this.#details.append(listElement('disk', disk));
  }
}

function setLabel(element: HTMLElement, verb: string, id: string): void {
  element.textContent = verb;
  element.setAttribute('aria-label', `${verb} ${id}`);
}

function processLines(
  { name, state, hue, badge, fields, lists }: ProcessPanel,
  isMain: boolean,
): HTMLElement[] {
  const heading: readonly Child[] = isMain
    ? []
    : [
        name && el('span', { class: 'faint' }, [name]),
        el('span', { class: `state ${hue ?? ''}` }, [state]),
        badge && el('span', {}, [badge]),
      ];
  const pairs = fields.map(([key, value]) =>
    el('span', { 'data-field': key }, [el('span', { class: 'faint' }, [`${key} `]), value]),
  );
  const rows = lists.map(([key, cells]) => listElement(key, cells));
  const parts = [...heading, ...pairs];
  return parts.length === 0 ? rows : [el('div', { class: 'fields' }, parts), ...rows];
}

function listElement(name: string, cells: readonly DisplayCell[]): HTMLElement {
  return el('div', { class: 'cells', 'data-list': name }, [
    el('span', { class: 'faint' }, [name]),
    ...cells.map(cellElement),
    cells.length === 0 && el('span', { class: 'faint' }, ['(empty)']),
  ]);
}

/** The classes for a cell's colour and outline. */
export function cellClass({ hue = 'slate', isPending }: DisplayCell): string {
  const colour = typeof hue === 'number' ? numberedHues[Math.abs(hue) % numberedHues.length] : hue;
  return `${colour}${isPending ? ' pending' : ''}`;
}

function cellElement(cell: DisplayCell): HTMLElement {
  const { text, tag, isPending } = cell;
  const title = [tag, text, isPending && '(pending)'].filter(Boolean).join(' ');
  return el('span', { class: `cell ${cellClass(cell)}`, title }, [
    tag && el('small', {}, [String(tag)]),
    el('span', {}, [String(text)]),
  ]);
}
