/** Saves the reader's edits in the browser's local storage. */
import type { Settings } from './protocol.ts';

export interface Draft {
  /**
   * The edited code. Absent if the reader has not changed it, so that a newer release of the site shows its updated
   * example.
   */
  readonly source?: string;
  readonly settings?: Partial<Settings>;
}

const keyOf = (file: string): string => `counterpoint:editor:${file}`;

export function loadDraft(file: string): Draft {
  try {
    return (JSON.parse(localStorage.getItem(keyOf(file)) ?? '{}') ?? {}) as Draft;
  } catch {
    return {};
  }
}

/** Returns false if the browser denies storage or the storage is full. */
export function saveDraft(file: string, draft: Draft): boolean {
  try {
    localStorage.setItem(keyOf(file), JSON.stringify(draft));
    return true;
  } catch {
    return false;
  }
}
