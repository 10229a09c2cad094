/** An oracle for the figures of a run: it keeps the clients' whole history, and computes them as docs/metrics.md says. */
import type { RunListener } from '../../src/simulator/options.ts';

interface Request {
  readonly arrivedUs: number;
  endedUs?: number;
  end?: 'success' | 'abort' | 'rejection' | 'error' | 'abandoned';
}

/** `arrivalsUs` has the planned arrivals of each client. Without any, a request arrives when it is invoked. */
export function clientHistory(arrivalsUs: ReadonlyMap<string, readonly number[]>) {
  const queues = new Map(
    [...arrivalsUs].map(([client, times]) => [
      client,
      times.map((arrivedUs): Request => ({ arrivedUs })),
    ]),
  );
  const requests = [...queues.values()].flat();
  const open = new Map<string, Request>();
  const effect: RunListener['effect'] = (mark, _, atUs) => {
    if (mark.type !== 'mark') return;
    const { call, decision, rejected } = Object(mark.data);
    const key = call ?? mark.process;
    const close = (end: Request['end']) => {
      Object.assign(open.get(key) ?? {}, { end, endedUs: atUs });
      open.delete(key);
    };
    if (mark.name === 'returned') close(decision === 'abort' ? 'abort' : 'success');
    if (mark.name === 'failed') close(rejected ? 'rejection' : 'error');
    if (mark.name !== 'invoked' || open.has(call)) return;
    close('abandoned');
    const request = queues.get(mark.process)?.shift() ?? { arrivedUs: atUs };
    if (!requests.includes(request)) requests.push(request);
    open.set(key, request);
  };
  return { requests, listener: { effect } };
}

/** The figures of a history in which every open request is lost. */
export function figuresOfHistory(
  requests: readonly Request[],
  loadEndUs: number,
  deadlineUs: number,
) {
  const having = (...ends: Request['end'][]) => requests.filter(({ end }) => ends.includes(end));
  const latencyUs = ({ arrivedUs, endedUs = Infinity }: Request) => endedUs - arrivedUs;
  const timely = (some: Request[]) => some.filter((one) => latencyUs(one) <= deadlineUs).length;
  const returned = having('success', 'abort');
  const errors = having('error', 'rejection');
  const arrivals = requests.map(({ arrivedUs }) => arrivedUs);
  const responses = [...returned, ...errors].map(({ endedUs = 0 }) => endedUs);
  const seconds = (Math.max(loadEndUs, ...arrivals, ...responses) - Math.min(...arrivals)) / 1e6;
  const rate = (count: number) => (count === 0 ? 0 : seconds === 0 ? null : count / seconds);
  const latencies = returned.map(latencyUs);
  const hasLatency = latencies.length > 0;
  return {
    arrived: requests.length,
    returned: returned.length,
    errors: errors.length,
    aborted: having('abort').length,
    unanswered: having('abandoned', undefined).length,
    throughputPerSecond: rate(returned.length),
    goodputPerSecond: rate(timely(having('success'))),
    availability: requests.length === 0 ? null : timely(returned) / requests.length,
    latency: {
      meanMs: hasLatency ? latencies.reduce((a, b) => a + b) / latencies.length / 1000 : null,
      maxMs: hasLatency ? Math.max(...latencies) / 1000 : null,
    },
  };
}

/** For a history in which all were served: the longest wait that no other success interrupts. */
export function longestWaitMs(requests: readonly Request[]): number | undefined {
  if (requests.length === 0 || requests.some(({ end }) => end !== 'success' && end !== 'rejection'))
    return undefined;
  const ends = requests.map(({ endedUs = 0 }) => endedUs).sort((a, b) => a - b);
  const waits = ends.map((endUs, index) => {
    const waiting = requests.filter(({ endedUs = 0 }) => endedUs >= endUs);
    return endUs - Math.max(ends[index - 1] ?? 0, Math.min(...waiting.map((one) => one.arrivedUs)));
  });
  return Math.max(...waits) / 1000;
}
