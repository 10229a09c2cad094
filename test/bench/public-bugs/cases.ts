/**
 * Designs of bugs that were reported in public projects. They were written from excerpts of the
 * reports, so a verdict concerns the design and not the project. Which variant is the bug and which
 * the fix is model-labelled.
 *
 * Do not tune a design for the checker. Change one only to use a new feature that its original has.
 */
import { fileURLToPath } from 'node:url';

export interface PublicBug {
  readonly name: string;
  readonly folder: URL;
  /** The issues and pull requests on GitHub that the design models. */
  readonly report: string;
  /** The parameters that bring the bug back. The defaults are the fix. */
  readonly bug: Readonly<Record<string, string | number | boolean>>;
  /** The fix is rightly violated too. The design's first comment says how. */
  readonly isFixPartial?: true;
}

const here = new URL('designs/', import.meta.url);
const cookbook = new URL('../../../docs/examples/designs/', import.meta.url);

export const publicBugs: readonly PublicBug[] = [
  { name: 'rescuer', folder: here, report: 'riverqueue/river#1302, #1373', bug: { fixed: false } },
  {
    name: 'in-progress',
    folder: here,
    report: 'aws-powertools/powertools-lambda-python#1038, #1387',
    bug: { fixed: false },
  },
  {
    name: 'offset-gap',
    folder: here,
    report: 'ThreeDotsLabs/watermill#311',
    bug: { fixed: false },
  },
  {
    name: 'renewal',
    folder: here,
    report: 'Azure-Samples/cosmos-db-design-patterns#91',
    bug: { fixed: false },
  },
  { name: 'settlement', folder: here, report: 'superdesigndev/treg#460', bug: { fixed: false } },
  { name: 'cart-refund', folder: here, report: 'medusajs/medusa#15527', bug: { fixed: false } },
  {
    name: 'webhooks',
    folder: here,
    report: 'invertase/stripe-firebase-extensions#119',
    bug: { fix: 'refetch' },
  },
  { name: 'job-limit', folder: here, report: 'rails/solid_queue#456', bug: { locks: false } },
  { name: 'cron', folder: cookbook, report: 'lukas-krecan/ShedLock#6', bug: { holdsForMs: 0 } },
  {
    name: 'rebalance',
    folder: cookbook,
    report: 'confluentinc/librdkafka#2782',
    bug: { checks: false },
  },
  {
    name: 'reconciler',
    folder: cookbook,
    report: 'ray-project/kuberay#715',
    bug: { expects: false },
  },
  { name: 'nested-calls', folder: cookbook, report: 'grpc/grpc#8603', bug: { queues: true } },
  {
    name: 'stalled-jobs',
    folder: here,
    report: 'rafidahmed870/queue-jobs-worker#6, #10',
    bug: { fixed: false },
  },
  {
    name: 'local-lock',
    folder: here,
    report: 'SandeepVashishtha/Eventra#9484, #9485',
    bug: { fixed: false },
  },
  { name: 'overdue-tasks', folder: here, report: 'shopware5/shopware#1665', bug: { fixed: false } },
  { name: 'double-submit', folder: here, report: 'furthemore/APIS#193', bug: { fixed: false } },
  {
    name: 'event-payload',
    folder: here,
    report: 'TryGhost/Members#240',
    bug: { fixed: false },
    isFixPartial: true,
  },
  { name: 'write-back', folder: here, report: 'logto-io/logto#9428', bug: { fixed: false } },
  {
    name: 'token-rotation',
    folder: here,
    report: 'nightscout/nocturne#391',
    bug: { fixed: false },
    isFixPartial: true,
  },
  {
    name: 'saga-replies',
    folder: here,
    report: 'eventuate-tram/eventuate-tram-sagas#40',
    bug: { fixed: false },
  },
  {
    name: 'claimed-jobs',
    folder: here,
    report: 'digitalmethodsinitiative/4cat#602',
    bug: { fixed: false },
    isFixPartial: true,
  },
  { name: 'campaign', folder: here, report: 'cloudamqp/lavinmq#906', bug: { fixed: false } },
];

export const fileOf = ({ name, folder }: PublicBug): string =>
  fileURLToPath(new URL(`${name}.ts`, folder));
