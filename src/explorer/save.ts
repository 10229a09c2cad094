/** Converts a session to a run file, or to a replay from which textual traces and diagrams are rendered. */
import { type RunFile, stateDigest, viewOf } from '../model/index.ts';
import { exactJson } from '../model/relation/exact-json.ts';
import { sealRunFile } from '../model/relation/run-checksum.ts';
import { explainPath } from '../reports/explanation/explain.ts';
import type { ExplainedReplay } from '../reports/story/causes.ts';
import type { Replay } from '../simulator/index.ts';
import { evaluateProperties } from './property-status.ts';
import { currentVisit, type ExplorerSession, isOnLoadedPath } from './session.ts';

/**
 * Converts the whole path, with any undone steps, to a run file for `replay`. For an unchanged loaded path, returns the
 * loaded file, with its seed and times.
 */
export function toRunFile(shown: ExplorerSession): RunFile {
  const session = { ...shown, position: shown.path.length - 1 };
  const { instance, named, module, copies, loaded, path, position } = session;
  if (loaded !== undefined && isOnLoadedPath(session) && position === loaded.path.length - 1)
    return loaded.file;
  const { operations, workload } = session.requests;
  const { scenario, settings } = session;
  const isSimulated = path[1]?.entry?.atUs !== undefined;
  const violated = violatedNames(session);
  const { state } = currentVisit(session);
  const file: RunFile = {
    header: {
      counterpoint: 'run',
      version: 1,
      origin: 'explorer',
      system: named,
      parameters: instance.parameters,
      ...(isSimulated ? { seed: settings.seed } : {}),
      ...(isSimulated && scenario !== undefined ? { scenario } : {}),
      ...(operations === undefined ? {} : { operations }),
      ...(workload === undefined ? {} : { workload }),
      ...(violated[0] === undefined ? {} : { property: violated[0] }),
      ...(session.startIndex === 0 ? {} : { start: session.startIndex }),
      ...(copies === undefined ? {} : { copies }),
      ...(module === undefined ? {} : { module }),
    },
    decisions: path.flatMap(({ entry }) => {
      if (entry === undefined) return [];
      const { atUs, decision } = entry;
      return [atUs === undefined ? { decision } : { atUs, decision }];
    }),
    footer: { state: stateDigest(instance, state) },
  };
  const verdict = violated.length > 0 ? 'violated' : 'holds';
  const end = viewOf(instance, state);
  return sealRunFile(file, { system: instance.system.name, verdict, violated }, end);
}

function violatedNames(session: ExplorerSession): readonly string[] {
  return evaluateProperties(session)
    .filter(({ status }) => status === 'violated')
    .map(({ name }) => name);
}

/** The name under which a browser saves the run file. */
export function runFileName({ instance, path }: ExplorerSession): string {
  return `${instance.system.name.replaceAll(/[^\w.-]+/g, '-')}-${path.length - 1}.jsonl`;
}

/** The text of the run file: JSON Lines. */
export function toRunFileText(session: ExplorerSession): string {
  const { header, decisions, footer } = toRunFile(session);
  return [header, ...decisions, footer].map((line) => `${exactJson(line)}\n`).join('');
}

/** Converts the path to a replay, from which textual traces and diagrams are rendered. */
export function toReplay(session: ExplorerSession): Replay {
  const { instance, start, path, position } = session;
  const end = viewOf(instance, currentVisit(session).state);
  return {
    system: instance.system.name,
    start,
    trace: path.slice(1, position + 1).flatMap(({ entry }) => entry ?? []),
    end,
    explanations: Object.fromEntries(
      instance.properties.flatMap((property) => {
        if (property.kind !== 'linearizable') return [];
        const { explanation } = property.judge(end);
        return explanation === undefined ? [] : [[property.name, explanation]];
      }),
    ),
    same: true,
    ending: undefined,
    violated: violatedNames(session),
  };
}

/** Like {@link toReplay}, but at the end of a counterexample the trace and the diagram show only its causes. */
export function toShownReplay(session: ExplorerSession): Replay | ExplainedReplay {
  const { instance, path, position, claim } = session;
  const replayed = toReplay(session);
  const property = instance.properties.find(({ name }) => name === claim?.property);
  if (
    property === undefined ||
    property.kind === 'reachable' ||
    claim?.last !== currentVisit(session)
  )
    return replayed;
  const { name, kind } = property;
  const { loopsFrom } = claim;
  const about = { property: name, kind, ...(loopsFrom === undefined ? {} : { loopsFrom }) };
  const states = path.slice(0, position + 1).map(({ state }) => state);
  return explainPath(
    instance,
    replayed.violated.includes(name) ? replayed : { ...replayed, about },
    states,
    name,
  );
}
