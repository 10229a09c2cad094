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

/** An example has one draft in its lesson, and another in the playground. */
export type Place = 'lesson' | 'playground';

const keyOf = (file: string, place: Place): string =>
  `counterpoint:${place === 'lesson' ? 'editor' : place}:${file}`;

/** The playground starts from the lesson's draft. Earlier versions stored the drafts of both there. */
export function loadDraft(file: string, place: Place): Draft {
  try {
    const text =
      localStorage.getItem(keyOf(file, place)) ?? localStorage.getItem(keyOf(file, 'lesson'));
    return (JSON.parse(text ?? '{}') ?? {}) as Draft;
  } catch {
    return {};
  }
}

/** False once the storage has refused an edit, which is then newer than the stored draft. */
let isSaved = true;

/** Returns false if the browser denies storage or the storage is full. */
export function saveDraft(file: string, place: Place, draft: Draft): boolean {
  try {
    localStorage.setItem(keyOf(file, place), JSON.stringify(draft));
    isSaved = true;
  } catch {
    isSaved = false;
  }
  return isSaved;
}

/** Reports each draft that another tab saves, until `signal` aborts. */
export function watchDraft(
  file: string,
  place: Place,
  onSaved: (draft: Draft) => void,
  signal: AbortSignal,
): void {
  const report = (): void => onSaved(loadDraft(file, place));
  addEventListener(
    'storage',
    ({ key, newValue }) => key === keyOf(file, place) && newValue !== null && report(),
    { signal },
  );
  // A page that returns from the browser's history has missed the events.
  addEventListener('pageshow', ({ persisted }) => persisted && isSaved && report(), { signal });
}
