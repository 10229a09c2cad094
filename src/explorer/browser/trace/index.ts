/** The trace viewer of the failure page, the explorer and the playground; start with viewer.ts. */
import { mountTraceViewer } from './viewer.ts';

export { mountTraceViewer, type TraceViewer } from './viewer.ts';

/** Attaches the viewer to the markup of `failurePage`. */
export function mountFailurePage(): void {
  const viewer = mountTraceViewer(JSON.parse(document.getElementById('trace')?.textContent ?? ''));
  document.getElementById('calls')?.append(viewer);
  viewer.focusSteps();
}
