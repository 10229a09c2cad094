/** The patterns in the cluster view: queues, circuit breakers and the progress of workflows. */
import type { Display, DisplayCell, ProcessDisplay } from '../model/system/display.ts';
import { commitmentHues } from '../model/system/display.ts';
import type { LiveProcess } from '../model/system/view.ts';
import { paxosMessageLabel } from '../protocols/consensus/paxos/display.ts';
import * as multiPaxos from '../protocols/logs/multi-paxos/display.ts';
import * as raft from '../protocols/logs/raft/display.ts';
import type { OrchestratorContext } from './orchestrators/event-log.ts';
import { steps } from './order/messages.ts';
import type { SagaContext } from './order/saga.ts';
import type { ServiceData } from './order/service-data.ts';
import type { BreakerContext } from './resilience/breaker-machine.ts';
import type { BulkheadContext } from './resilience/bulkhead.ts';
import type { DispatcherContext } from './services/dispatcher-context.ts';
import { entriesOf } from './services/table.ts';

type Calls = readonly { readonly key: string }[];

/** The calls in progress, followed by those that wait. */
function queueCells(running: Calls, waiting: Calls): ProcessDisplay {
  const cells = [
    ...running.map(({ key }): DisplayCell => ({ text: key, hue: 'blue' })),
    ...waiting.map(({ key }): DisplayCell => ({ text: key, hue: 'amber', isPending: true })),
  ];
  return {
    state: waiting.length > 0 ? 'queueing' : running.length > 0 ? 'busy' : 'idle',
    fields: { running: running.length, queued: waiting.length },
    lists: { calls: cells },
  };
}

function serviceDisplay({ context }: LiveProcess): ProcessDisplay {
  const { working, waiting, isBroken } = context as DispatcherContext;
  return isBroken
    ? { ...queueCells(working, waiting), state: 'failing' }
    : queueCells(working, waiting);
}

function bulkheadDisplay({ context }: LiveProcess): ProcessDisplay {
  const { using, waiting } = context as BulkheadContext;
  return queueCells(using, waiting);
}

function breakerDisplay({ value, context }: LiveProcess): ProcessDisplay {
  const { admitted } = context as BreakerContext;
  const state = typeof value === 'string' ? value : 'half-open';
  return { state: `breaker ${state}`, fields: { 'calls in flight': admitted.length } };
}

const maxWorkflows = 4;

/** Each open workflow with the steps that it waits for. */
function orchestratorDisplay({ context }: LiveProcess): ProcessDisplay | null {
  const { flows, outcomes, older, isStandby } = context as OrchestratorContext;
  if (isStandby === true) return null;
  const openFlows = entriesOf(flows);
  const lists = openFlows.slice(0, maxWorkflows).map(([name, { held }]) => {
    const cells = held.map(
      ({ key, service: calledService, isTakenBack }): DisplayCell => ({
        tag: key.slice(key.lastIndexOf(':') + 1),
        text: `${calledService ?? 'timer'}${isTakenBack ? ' (cancelled)' : ''}`,
        hue: isTakenBack ? 'slate' : 'blue',
        isPending: true,
      }),
    );
    return [name, cells] as const;
  });
  return {
    state: openFlows.length > 0 ? 'running' : 'ready',
    fields: { 'open workflows': openFlows.length, finished: outcomes.size + older.size },
    lists: Object.fromEntries(lists),
  };
}

function sagaDisplay(process: LiveProcess): ProcessDisplay {
  const { step } = process.context as SagaContext;
  const currentHue = process.in('compensating') ? 'violet' : 'blue';
  const cells = steps.map(
    (text, index): DisplayCell =>
      index < step
        ? { text, hue: 'green' }
        : { text, hue: index === step ? currentHue : 'slate', isPending: true },
  );
  return { lists: { steps: cells } };
}

/** Displays what a service has done for each order. */
function orderServiceDisplay({ context }: LiveProcess): ProcessDisplay {
  const cells = entriesOf((context as ServiceData).steps).map(
    ([tag, { status }]): DisplayCell => ({
      tag,
      text: status,
      hue: status === 'taken' ? 'green' : status === 'held' ? 'amber' : 'violet',
    }),
  );
  return { lists: { orders: cells } };
}

const hiddenDisplay = (): null => null;

export const patternDisplay: Display = {
  hues: {
    ...raft.raftHues,
    ...multiPaxos.multiPaxosHues,
    ...commitmentHues,
    acting: 'green',
    busy: 'blue',
    queueing: 'amber',
    failing: 'pink',
    executing: 'blue',
    compensating: 'violet',
    'breaker closed': 'green',
    'breaker open': 'violet',
    'breaker half-open': 'amber',
  },
  machines: {
    'service-desk': serviceDisplay,
    bulkhead: bulkheadDisplay,
    'circuit-breaker': breakerDisplay,
    'orchestrator-desk': orchestratorDisplay,
    saga: sagaDisplay,
    service: orderServiceDisplay,
    shop: () => ({}),
    // An orchestrator's replicated log runs on Raft or on Multi-Paxos.
    server: (process) => ('maxBal' in process.context ? multiPaxos : raft).serverDisplay(process),
    'service-work': hiddenDisplay,
    'service-wait': hiddenDisplay,
    'orchestrated-step': hiddenDisplay,
    'policy-timer': hiddenDisplay,
    'policy-given-timer': hiddenDisplay,
    timeout: hiddenDisplay,
    journal: hiddenDisplay,
    fence: hiddenDisplay,
  },
  message: (message) => raft.raftMessageLabel(message) ?? paxosMessageLabel(message),
};
