/** The observer of primary-backup replication, which builds the history that the properties need from the marks. */
import type { ObservedMark, Observer } from '../../../model/system/system.ts';
import { type ObservedLog, observeLog, replicatedLogObserver } from '../properties.ts';
import type { Member, View } from './messages.ts';
import { isSameMember } from './messages.ts';
import type { RequestId } from './replica.ts';
import { isExecuted, type Replica } from './replica.ts';

type Table = Replica['executed'];

export interface Observed extends ObservedLog {
  /** The last view that the view server has started. */
  readonly view: View;
  /** The last view with an active primary, that primary, and the requests that it had executed when the view began. */
  readonly acting: {
    readonly view: number;
    readonly primary: Member;
    readonly executed: Table;
  } | null;
  /** The last acknowledged request of each client. */
  readonly answered: Readonly<Record<string, RequestId>>;
  /** The first view in which two servers acted as primary: split brain. */
  readonly divided: number | null;
  /**
   * The first view with an illegitimate primary: it was neither primary nor backup of the previous view, or the
   * previous view's primary never became active.
   */
  readonly usurped: number | null;
  /** An acknowledged request that the primary of a later view does not have. */
  readonly lost: RequestId | null;
}

export const observer: Observer<Observed> = {
  initial: {
    ...replicatedLogObserver.initial,
    view: { number: 0, primary: null, backup: null },
    acting: null,
    answered: {},
    divided: null,
    usurped: null,
    lost: null,
  },
  on: (observed, mark) => {
    switch (mark.name) {
      case 'view':
        return withView(observed, mark.data as View);
      case 'primary':
        return withPrimary(observed, mark);
      case 'answered':
        return withResponse(observed, mark.data as { view: number; to: RequestId });
      default:
        return observeLog(observed, mark);
    }
  },
};

function withView(observed: Observed, view: View): Observed {
  const { number, primary, backup } = observed.view;
  // A restarted view server announces its last view again.
  if (number === view.number) return observed;
  const hasBegun = number === 0 || observed.acting?.view === number;
  const isValidSuccessor =
    number === 0 || [primary, backup].some((member) => isSameMember(member, view.primary));
  const usurped = observed.usurped ?? (hasBegun && isValidSuccessor ? null : view.number);
  return { ...observed, view, usurped };
}

function withPrimary(observed: Observed, { process, data }: ObservedMark): Observed {
  const { view, life, executed } = data as { view: number; life: number; executed: Table };
  const primary = { server: process, life };
  const { acting, answered, divided } = observed;
  if (acting !== null && acting.view > view) return observed;
  const isSecondPrimary = acting?.view === view && !isSameMember(acting.primary, primary);
  const missing = Object.values(answered).find((request) => !isExecuted({ executed }, request));
  return {
    ...observed,
    acting: { view, primary, executed },
    divided: divided ?? (isSecondPrimary ? view : null),
    lost: observed.lost ?? missing ?? null,
  };
}

function withResponse(observed: Observed, { view, to }: { view: number; to: RequestId }): Observed {
  const { acting, answered, lost } = observed;
  const isLost = acting !== null && acting.view > view && !isExecuted(acting, to);
  return {
    ...observed,
    answered: { ...answered, [to.client]: to },
    lost: lost ?? (isLost ? to : null),
  };
}
