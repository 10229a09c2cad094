/** Keeps the page URLs of earlier releases working. */

/** A target is relative to its page. */
export const redirects: Readonly<Record<string, string>> = {
  'two-phase-commit.html': '02-two-phase-commit.html',
  'three-phase-commit.html': '03-three-phase-commit.html',
  'api.html': 'manual/modules.html',
  'manual/docs/open-workflow.html': 'workflows.html#open-workflow',
  'manual/docs/orders.html': 'report.html#saga-or-two-phase-commit',
  'manual/docs/planted-bugs.html': 'evidence.html#planted-bugs',
  'manual/docs/protocol-table.html': 'report.html#the-protocol-table',
  'manual/docs/public-workflows.html': 'evidence.html#ten-public-workflows',
  'manual/docs/traces.html': 'failures.html#run-files',
  'manual/docs/workflow-defects.html': 'workflows-in-ci.html#what-counts-as-a-defect',
  'manual/src/patterns/calls/symbolic/README.html': '../engines/symbolic/README.html',
  'manual/src/patterns/calls/timed/README.html': '../engines/zones/README.html',
  'manual/src/simulator/look-ahead/README.html': '../../real-services/judge/README.html',
  'manual/src/studies/benchmark/README.html': '../../../docs/compare-experiment.html',
  'source/src/cli/output/layout.ts.html': '../../reports/text/layout.ts.html',
  'source/src/explorer/browser/embed.ts.html': 'views/cluster-view.ts.html',
  'source/src/real-services/run-log.ts.html': 'journal/journal.ts.html',
  'source/src/real-services/journal/key-origins.ts.html': 'identity.ts.html',
  'source/src/real-services/judge/purges.ts.html': 'breaches.ts.html',
  'source/src/simulator/look-ahead/purges.ts.html': '../../real-services/judge/breaches.ts.html',
  'source/src/statistics/jstat.d.ts.html': 'estimate.ts.html',
  'source/src/studies/dashboard/backlogs.ts.html':
    '../../simulator/metrics/backlog-incidents.ts.html',
  ...Object.fromEntries(
    ['breaches', 'fast-forward', 'look-ahead', 'ordinary-run', 'outlook', 'pace'].map((name) => [
      `source/src/simulator/look-ahead/${name}.ts.html`,
      `../../real-services/judge/${name}.ts.html`,
    ]),
  ),
};

/** Source files and folders that keep their pages, although the manual no longer links to them. */
export const formerlyLinked = [
  'docs/examples/api',
  'src/model/relation/causality.ts',
  'src/checker/search/verdicts.ts',
  'src/designs/calls',
  'src/studies/benchmark/benchmark.ts',
  'src/studies/own/user-systems.ts',
];
