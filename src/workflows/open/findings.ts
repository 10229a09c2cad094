/** What only the Open Workflow format can have wrong: tasks that run on by their order, and events that never come. */
import { suggestion } from '../../model/data/errors.ts';
import { isObject, type Json, type JsonObject } from '../data/json.ts';
import { type Finding, findingOf } from '../rules/finding.ts';
import type { Tasks } from './tasks.ts';

export function openFindings(document: JsonObject, tasks: Tasks): readonly Finding[] {
  const events = eventTypes(document.schedule ?? null);
  return tasks.flatMap(([name, task]) => {
    const cases = Array.isArray(task.switch)
      ? task.switch.flatMap((one) => Object.values(one as JsonObject))
      : [];
    return [
      ...neverComing(cases as readonly JsonObject[], events),
      ...runningOn(name, cases as readonly JsonObject[], tasks),
    ];
  });
}

/** The types of the events that start the workflow. */
function eventTypes(value: Json): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((one: Json) => eventTypes(one));
  if (!isObject(value)) return [];
  const own = isObject(value.with) && typeof value.with.type === 'string' ? [value.with.type] : [];
  return [...own, ...Object.values(value).flatMap(eventTypes)];
}

function neverComing(cases: readonly JsonObject[], events: readonly string[]): readonly Finding[] {
  if (events.length === 0) return [];
  return cases.flatMap(({ when, then }): readonly Finding[] => {
    const [, type] = /\.event\.type\s*==\s*["']([^"']+)["']/.exec(String(when)) ?? [];
    if (type === undefined || events.includes(type)) return [];
    const [, nearest] = /"(.*)"/.exec(suggestion(type, events)) ?? [];
    const instead = nearest === undefined ? '' : `, but one of the type ${nearest} does`;
    const what = `${String(then)} is never reached: no event of the type ${type} starts the workflow${instead}`;
    return [findingOf('unreachable', { states: [String(then)], what, story: [] })];
  });
}

/** One way out of a switch that goes on into another, since nothing ends it. */
function runningOn(name: string, cases: readonly JsonObject[], tasks: Tasks): readonly Finding[] {
  const targets = cases.map(({ then }) => String(then));
  return targets.flatMap((from): readonly Finding[] => {
    const start = tasks.findIndex(([one]) => one === from);
    if (start < 0) return [];
    const story = [`${name} chooses ${from}`];
    for (const [index, [step, task]] of tasks.slice(start).entries()) {
      if (index > 0 && targets.includes(step)) {
        const before = tasks[start + index - 1]?.[0] as string;
        const what = `${before} runs on into ${step}, which is another way out of ${name}; if that is not meant, write "then: end" in ${before}`;
        return [
          findingOf('switch-fallthrough', {
            states: [before, step],
            what,
            story: [...story, `${step} begins`],
            path: [from, before, step],
          }),
        ];
      }
      if (task.then !== undefined || task.switch !== undefined || task.raise !== undefined)
        return [];
      story.push(`${step} is done`);
    }
    return [];
  });
}
