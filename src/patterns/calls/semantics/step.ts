/** A step of one caller at the call level. */
import type { Result } from '../../../model/data/call-data.ts';
import type { Call } from '../model.ts';
import type { CallerState } from './caller-state.ts';

/** What happens in a step. `call` is a request, its execution and its response at once; the next two are its halves. */
type StepType =
  | 'call'
  | 'execute'
  | 'respond'
  | 'late'
  | 'lose'
  | 'timeout'
  | 'reject'
  | 'resend'
  | 'route'
  | 'hedge'
  | 'wake'
  | 'ready'
  | 'cancel'
  | 'end'
  | 'crash';

export interface CallerStep {
  readonly type: StepType;
  readonly next: CallerState;
  readonly call?: Call;
  /** The key of the call or sleep, if the program waits for it. */
  readonly key?: string;
  /** The result from the service, or from the policy that failed the attempt. */
  readonly result?: Result;
  /** What the program gets, or that the call is retried, goes to another target, or waits for its other copies. */
  readonly sequel?: Result | 'retry' | 'reroute' | 'wait';
  /** The layer of the policy whose time is over, and of the one that starts another attempt. */
  readonly timeoutLayer?: number;
  readonly attemptLayer?: number;
  /** The bound that the step counts against. */
  readonly cost?: 'timeouts' | 'crashes';
  /** Whether the service fails the attempt without executing it. */
  readonly isFailure?: boolean;
  /** Whether the service repeats the response that it has stored for the key. */
  readonly isStored?: boolean;
  /** Whether the response was sent before a restart of the orchestrator. */
  readonly isStale?: boolean;
  /** Whether the service executes a request again because it has forgotten its key. */
  readonly isExpired?: boolean;
  /** Whether the step is possible only while its request has to wait at the service. */
  readonly whileBlocked?: boolean;
  /** The request that has to wait for that, if it is not the call itself. */
  readonly awaited?: Call;
  /** Whether the caller notices that a handler has lost its request in a crash. */
  readonly isLost?: boolean;
  /** Whether the real system may be unable to take the step. */
  readonly isApproximate?: boolean;
  /** Whether a cached response replaces the failure. It can do so every time. */
  readonly isCached?: boolean;
}

/** The result as the client of a component passes it on. */
export const unwrapped = (result: Result, { call }: CallerStep): Result =>
  call?.isWrapped === true && 'output' in result ? (result.output as Result) : result;
