/**
 * Classifies the Resource of a Task, even with placeholders such as
 * `arn:${AWS::Partition}:states:::batch:submitJob.sync`.
 */
import type { StateDefinition } from '../definition/types.ts';

export interface Resource {
  /** `unknown`: a placeholder or a name that does not identify its resource. */
  readonly kind: 'function' | 'activity' | 'integration' | 'unknown';
  /** For an integration: `dynamodb`, `aws-sdk:ec2`. */
  readonly service?: string;
  /** For an integration, with its suffix: `submitJob.sync`. */
  readonly action?: string;
}

const placeholderPattern = /\$\{[^}]*\}/g;

export function resourceOf(text: string): Resource {
  // A placeholder can contain colons.
  const arn = text.replace(placeholderPattern, (match) => match.replaceAll(':', '_'));
  if (/:activity:/.test(arn)) return { kind: 'activity' };
  const [, rest] = /^arn:[^:]*:states:[^:]*:[^:]*:(.+)$/.exec(arn) ?? [];
  if (rest !== undefined) {
    const parts = rest.split(':');
    return {
      kind: 'integration',
      service: parts.slice(0, -1).join(':'),
      action: parts.at(-1) ?? '',
    };
  }
  if (/:lambda:|:function:/.test(arn)) return { kind: 'function' };
  if (/^\$\{.*activity[\W_]*(arn|id)?\}$/i.test(arn)) return { kind: 'activity' };
  return { kind: /^\$\{.*(function|lambda)/i.test(arn) ? 'function' : 'unknown' };
}

/** The prefix of a task's events in the history. The history has none for an unknown resource. */
export function eventFamily({ kind }: Resource): 'Task' | 'LambdaFunction' | 'Activity' {
  if (kind === 'integration') return 'Task';
  return kind === 'activity' ? 'Activity' : 'LambdaFunction';
}

/** The service and the API action without `aws-sdk:` and without a suffix such as `.sync:2`. */
export function apiOf({ service, action }: Resource): readonly [string, string] | undefined {
  if (service === undefined) return undefined;
  const [name = '', call = ''] = `${service}:${action}`.replace(/^aws-sdk:/, '').split(':');
  return [name, call.replace(/\..*/, '')];
}

/**
 * Whether the task waits for a task token callback. If a placeholder hides the Resource, a task that uses the token is
 * assumed to be a callback.
 */
export function isCallback(state: StateDefinition): boolean {
  const resource = String(state.Resource);
  if (resource.includes('.waitForTaskToken')) return true;
  const isHidden = resourceOf(resource).kind === 'unknown' || /^arn:.*:states:.*\}$/.test(resource);
  const request = JSON.stringify(state.Parameters ?? state.Arguments ?? null);
  return isHidden && /(\$\$|\$states\.context)\.Task\b/.test(request);
}
