/**
 * Real services: `counterpoint/real-services`. Unchanged Node programs and real PostgreSQL and Redis servers run as nodes of
 * the simulator. Read `system.ts` first. `node` makes each of them a process, and `program`, `postgres` and `redis` host them.
 */
export type { Condition, OperationResult, Row } from './conditions.ts';
export type { Conformance } from './conformance/declaration.ts';
export {
  type ClientOptions,
  client,
  httpService,
  type ProgramOptions,
  postgres,
  program,
  type RedisOptions,
  redis,
} from './nodes.ts';
export { defineRealServices, type RealServicesOptions, type RealServicesView } from './system.ts';
