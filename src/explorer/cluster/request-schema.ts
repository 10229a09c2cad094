/** Validates the requests of the cluster view, which reach the server as JSON. */
import * as v from 'valibot';
import { UserError } from '../../model/index.ts';
import type { ClusterRequest } from './protocol.ts';

const stepSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const timeSchema = v.pipe(v.number(), v.finite(), v.minValue(0));

const actionSchema = v.variant('type', [
  v.object({ type: v.picklist(['crash', 'restart']), node: v.string() }),
  v.object({
    type: v.picklist(['cut', 'heal']),
    links: v.array(v.tuple([v.string(), v.string()])),
  }),
  v.object({ type: v.literal('drop'), message: v.string() }),
  v.object({ type: v.literal('request'), process: v.string() }),
]);

const requestSchema = v.variant('type', [
  v.object({
    type: v.literal('frames'),
    step: v.exactOptional(stepSchema),
    atUs: v.exactOptional(timeSchema),
  }),
  v.object({ type: v.literal('seek'), step: stepSchema, from: v.exactOptional(stepSchema) }),
  v.object({ type: v.picklist(['continue', 'save']), step: stepSchema }),
  v.object({ type: v.literal('act'), step: stepSchema, atUs: timeSchema, action: actionSchema }),
  v.object({
    type: v.literal('configure'),
    scenario: v.nullable(v.string()),
    seed: v.union([v.number(), v.string()]),
    parameters: v.record(v.string(), v.union([v.string(), v.number(), v.boolean()])),
  }),
]);

export function parseRequest(body: unknown): ClusterRequest {
  const { success, output, issues } = v.safeParse(requestSchema, body);
  if (success) return output;
  const [issue] = issues;
  throw new UserError(
    `invalid request: ${v.getDotPath(issue) ?? 'body'}: ${issue.message}`,
    'invalid-usage',
  );
}
