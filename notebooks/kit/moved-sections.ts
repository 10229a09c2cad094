/** Sections of earlier releases that have moved, while their pages still exist. Paths are relative to `docs`. */
export const movedSections: Readonly<Record<string, string>> = {
  'README.md#protocols': 'README.md#start',
  'README.md#prove': 'README.md#check-and-simulate',
  'README.md#simulate-and-monitor': 'README.md#measure-and-compare',
  '../README.md#compared-with-other-tools': 'choosing.md#compared-with-other-tools',
  '../README.zh.md#与其他工具的比较': 'choosing.md#compared-with-other-tools',
  '../README.zh.md#术语': 'terms.zh.md#术语',
  'adding-a-protocol.md#write-a-system': 'adding-a-protocol.md#write-a-protocol',
  'alerts.md#detectors': '../src/monitoring/detectors/README.md#detectors',
  'alerts.md#how-the-times-are-computed': '../src/monitoring/README.md#how-the-times-are-computed',
  'alerts.md#metric-mapping': 'alerts.md#test-the-rules-against-your-service',
  'alerts.md#silent-alerts': 'alerts.md#test-the-rules-against-your-service',
  'alerts.md#watching-within-a-system':
    '../src/monitoring/agents/README.md#watching-within-a-system',
  'analysis.md#in-a-program': 'analysis.md#analyse-any-workflow',
  'async-functions.md#run-it': 'async-functions.md#check-an-async-function',
  'bpmn.md#inclusive-splits-without-conditions':
    '../src/workflows/bpmn/semantics/README.md#inclusive-splits-without-conditions',
  'bpmn.md#semantics': '../src/workflows/bpmn/semantics/README.md#choices',
  'api.md#declare-real-services': 'api.md#imports',
  'api.md#define-a-design': 'api.md#imports',
  'api.md#define-a-system': 'api.md#imports',
  'api.md#services-and-workflows': 'api.md#imports',
  'bpmn.md#validation': '../src/workflows/bpmn/README.md#validation',
  'call-level.md#breakers-and-rate-limits': 'call-level.md#policies-with-state',
  'call-level.md#the-search-with-durations': 'call-level.md#durations',
  'call-level.md#measurements': 'evidence.md#proofs-of-designs',
  'compare.md#the-columns': 'compare-experiment.md#figures',
  'compare.md#the-mix-and-the-audit': 'compare-experiment.md#latency-runs',
  'compare.md#the-ranking': 'compare-experiment.md#differences',
  'components.md#advisory-locks': 'components.md#database',
  'components.md#connections': 'components.md#crashes',
  'components.md#retry-a-conflict': 'components.md#locks-and-isolation',
  'components.md#serial-columns': 'components.md#database',
  'composition.md#the-statechart': '../src/patterns/composition/README.md#the-statechart',
  'evidence.md#fault-presets': 'evidence.md#evidence',
  'evidence.md#precision-on-public-files': 'evidence.md#workflow-findings',
  'evidence.md#public-backends': 'evidence.md#real-services',
  'evidence.md#public-repairs': 'evidence.md#workflow-findings',
  'evidence.md#recall': 'evidence.md#workflow-findings',
  'evidence.md#reuse': 'evidence.md#real-services',
  'evidence.md#xstate-machines': 'evidence.md#workflow-findings',
  'explorer.md#one-file-and-a-link-to-a-run': 'explorer.md#the-explorer',
  'explorer.md#run-files': 'explorer.md#the-explorer',
  'failures.md#the-trace': 'failures.md#other-systems',
  'faults.md#latencies-and-faults': 'faults.md#fault-injection-and-latencies',
  'fuzzing.md#aimed-faults': '../src/fuzzing/README.md#aimed-faults',
  'fuzzing.md#progress': 'fuzzing.md#results',
  'fuzzing.md#planted-bugs': 'evidence.md#planted-bugs',
  'histories.md#how-it-works': '../src/histories/README.md#how-it-works',
  'real-services.md#idle-time-is-skipped': 'real-services.md#the-end-of-a-run',
  'real-services.md#assumptions-and-cost':
    '../src/real-services/search/README.md#assumptions-and-cost',
  'real-services.md#credentials': 'real-services-in-ci.md#credentials',
  'real-services.md#faults-in-late-work':
    '../src/real-services/search/README.md#faults-in-late-work',
  'real-services.md#how-programs-load': '../src/real-services/program/README.md#how-programs-load',
  'real-services.md#orders-and-lengths-of-disturbances':
    '../src/real-services/search/README.md#orders-and-lengths-of-disturbances',
  'real-services.md#postgresql': '../src/real-services/postgres/README.md#postgresql',
  'real-services.md#prisma': '../src/real-services/program/README.md#prisma',
  'real-services.md#redis': '../src/real-services/redis/README.md#redis',
  'real-services.md#replay-on-another-computer':
    'real-services-in-ci.md#replay-on-another-computer',
  'real-services.md#resume-or-divide-a-check': 'real-services-in-ci.md#resume-or-divide-a-check',
  'real-services.md#runs-beyond-the-designs-bounds':
    '../src/real-services/conformance/README.md#runs-beyond-the-designs-bounds',
  'real-services.md#set-a-finding-aside': 'real-services-in-ci.md#set-a-finding-aside',
  'real-services.md#what-is-reused': '../src/real-services/program/README.md#what-is-reused',
  'many-runs.md#speed': 'evidence.md#simulator-speed',
  'map.md#a-check-from-the-command-to-the-search':
    '../src/checker/README.md#a-check-from-the-command-to-the-search',
  'map.md#a-message-from-send-to-delivery':
    '../src/simulator/README.md#a-message-from-send-to-delivery',
  'map.md#a-state-through-the-checker': '../src/checker/README.md#a-state-through-the-checker',
  'orchestrators.md#failure-detection': 'orchestrators.md#the-distributed-orchestrator',
  'orchestrators.md#operators': 'orchestrators.md#releases',
  'orchestrators.md#how-they-are-tested':
    '../src/patterns/orchestrators/README.md#how-they-are-tested',
  'report.md#pictures-of-runs': 'failures.md#pictures',
  'report.md#sample-sizes': '../src/studies/README.md#sample-sizes',
  'report.md#the-model-against-real-etcd': 'evidence.md#the-model-against-real-etcd',
  'run-and-check.md#speed': 'evidence.md#checker-speed',
  'temporal.md#run-it': 'temporal.md#check-a-temporal-workflow',
  'temporal.md#what-the-search-varies': 'temporal.md#check-a-temporal-workflow',
  'workflows.md#missing-catchers': '../src/workflows/checks/README.md#missing-catchers',
  'workflows.md#what-step-functions-rejects': 'workflows-in-ci.md#rules',
  'workflows.md#when-the-engine-crashes': 'workflows.md#check-run-and-fuzz-a-definition',
  'xstate-machines.md#validation': '../src/code/xstate/README.md#validation',
};

/** Where the section at this URL of the site is now, relative to its page, if it has moved. */
export function movedTo(url: string): string | undefined {
  for (const [from, to] of Object.entries(movedSections)) {
    const isInDocs = !from.startsWith('../');
    const page = isInDocs
      ? `docs/${from}`
      : from.slice('../'.length).replace('README.md', 'index.md');
    // A browser percent-encodes an anchor that is not ASCII.
    if (url.endsWith(encodeURI(`/manual/${asHtml(page)}`)))
      return asHtml(isInDocs ? to : `docs/${to}`);
  }
  return undefined;
}

const asHtml = (link: string): string => link.replace('.md#', '.html#');
