import { checkHistory, readHistory, register } from 'counterpoint/histories';
import { readRules } from 'counterpoint/monitoring';
import { readWorkflow, workflowFindings } from 'counterpoint/workflows';

const staleRead = `
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value nil}`;
const { operations } = readHistory(staleRead, 'history.edn');
console.log(`linearizability: ${checkHistory(operations, register).verdict}`);

const Resource = 'arn:aws:states:::sqs:sendMessage.waitForTaskToken';
const approval = { StartAt: 'Approve', States: { Approve: { Type: 'Task', Resource, End: true } } };
const { findings } = workflowFindings(readWorkflow(JSON.stringify(approval), 'approval.asl.json'));
for (const { rule, states } of findings) console.log(`${rule}: ${states[0]}`);

const rules = 'groups: [{ name: shop, rules: [{ alert: Down, expr: up == 0 }] }]';
for (const group of readRules(rules, 'rules.yml')) console.log(`rule group: ${group.name}`);
