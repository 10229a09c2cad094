/** One life of a program, from its start to a crash: its clock, timers and sockets, and what the current step does. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { NodeId } from '../../model/machine/effects.ts';
import { Alea } from '../../simulator/kernel/alea.ts';
import { EventQueue } from '../../simulator/kernel/event-queue.ts';
import type { Action, ClientOperation, SocketEvent } from '../node/protocol.ts';
import { PendingTimers } from './pending-timers.ts';

export interface ProgramSettings {
  readonly node: NodeId;
  readonly env: Readonly<Record<string, string>>;
  /** What follows the entry file in `process.argv`. */
  readonly args?: readonly string[];
  /** The node behind each `host` or `host:port`. */
  readonly hosts: Readonly<Record<string, NodeId>>;
  readonly databases: readonly NodeId[];
  /** If set, a supervisor starts the program again after it has exited. */
  readonly restartAfterMs?: number;
  readonly prepare?: ClientOperation;
  /** For the HTTP gateway of a modelled service: its operations by `METHOD /path`. */
  readonly routes?: Readonly<Record<string, string>>;
}

export interface Wakeup {
  readonly at: number;
  /** Undefined once the timer is cleared or refreshed. */
  run: (() => void) | undefined;
  /** Whether it keeps the process alive. Default: true. */
  hasRef?: () => boolean;
  /** Whether it would only close a connection that is idle. */
  isKeepAlive?: () => boolean;
  /** Real work that must be complete before it runs. */
  ready?: Promise<unknown>;
}

/** The number of sockets is kept across exits, so that a late event cannot reach a new socket. */
export class Incarnation {
  readonly settings: ProgramSettings;
  readonly startedAt: number;
  readonly random: Alea;
  now: number;
  actions: Action[] = [];
  hasExited = false;
  /** After SIGTERM: when the process is killed, and how long it stays down. */
  termination:
    | { readonly killAt: number; readonly graceMs: number; readonly forMs: number }
    | undefined;
  socketCount = 0;
  fileCallCount = 0;
  readonly timers = new PendingTimers();
  readonly sockets = new Map<string, (event: SocketEvent) => void>();
  readonly listeners = new Map<number, (socket: string, peer: NodeId) => void>();
  /** What completes each asynchronous call of `fs` that is in progress. */
  readonly fileCalls = new Map<string, () => void>();
  readonly immediates: (() => void)[] = [];
  readonly suspects = new Set<string>();
  readonly #wakeups = new EventQueue<Wakeup>();

  constructor(settings: ProgramSettings, now: number) {
    this.settings = settings;
    this.startedAt = now;
    this.now = now;
    // The start time is drawn by the simulator, so the seed of the run decides these numbers too.
    this.random = new Alea(`${settings.node} ${now}`);
  }

  act(action: Action): void {
    if (!this.hasExited) this.actions.push(action);
  }

  mark(name: string, data: unknown): void {
    this.act({ type: 'mark', name, data });
  }

  schedule(delayMs: number, run: () => void): Wakeup {
    const wakeup = { at: this.now + delayMs, run };
    this.#wakeups.push(wakeup);
    this.timers.add(delayMs, wakeup);
    return wakeup;
  }

  /** Whether the event loop is empty, so that Node would exit. */
  get isIdle(): boolean {
    const isReferenced = ({ run, hasRef }: Wakeup) => run !== undefined && (hasRef?.() ?? true);
    return (
      this.listeners.size + this.sockets.size + this.fileCalls.size === 0 &&
      !this.#wakeups.events.some(isReferenced)
    );
  }

  /** The earliest timer that is still armed. */
  nextWakeup(): Wakeup | undefined {
    while (this.#wakeups.size > 0 && this.#wakeups.peek()?.run === undefined) this.#wakeups.pop();
    return this.#wakeups.peek();
  }
}

let running = new Incarnation({ node: '', env: {}, hosts: {}, databases: [] }, 0);

/** A thread hosts one node, so the replaced globals need to know only its present life. */
export const current = (): Incarnation => running;

/** `index` counts the operations that the client has begun before it. */
export type OpenOperation = ClientOperation & { readonly index: number };

/** The operation of a client on whose behalf the present code runs. */
export const openOperation = new AsyncLocalStorage<OpenOperation>();

export function setCurrent(incarnation: Incarnation): void {
  running = incarnation;
}

/** Runs the simulator's own work, such as a compiler, so that it draws no random number and leaves no mark. */
export function unobserved<T>(work: () => T): T {
  const observed = running;
  running = new Incarnation(observed.settings, 0);
  try {
    return work();
  } finally {
    running = observed;
  }
}

/** Reports a facility that is not simulated. The run is then inconclusive, even if the program catches the error. */
export function unsupported(facility: string): Error {
  running.mark('unsupported', { facility });
  return new Error(`${facility} is not simulated`);
}

/** Replaces properties, including those that are getters or not writable. */
export function replace(target: object, values: Readonly<Record<string, unknown>>): void {
  for (const key of Object.keys(values)) {
    const enumerable = Object.getOwnPropertyDescriptor(target, key)?.enumerable ?? false;
    Object.defineProperty(target, key, {
      value: values[key],
      writable: true,
      configurable: true,
      enumerable,
    });
  }
}
