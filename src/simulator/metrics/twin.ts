/** A recorder closes when its metrics are taken, but alert rules also need the events of a run's continuation. */
import { MetricsRecorder } from './recorder.ts';

type Methods = Record<string, (...args: unknown[]) => void>;

/** Makes the recorder pass everything on to a twin, which never closes. */
export function feedTwin(recorder: MetricsRecorder, twin: MetricsRecorder): void {
  const methods = MetricsRecorder.prototype as unknown as Methods;
  for (const name of Object.getOwnPropertyNames(methods)) {
    if (['constructor', 'metrics', 'openWork'].includes(name)) continue;
    const method = methods[name] as Methods[string];
    (recorder as unknown as Methods)[name] = (...args) => {
      method.apply(recorder, args);
      method.apply(twin, args);
    };
  }
}
