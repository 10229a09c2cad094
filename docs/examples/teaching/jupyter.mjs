// %% A verdict, with its bounds
import { run, verify } from 'counterpoint';
import { chartSvg, spaceTimeSvg } from 'counterpoint/reports';
import { system } from './ring.ts';

const { verdict, result } = verify(system);
console.log(verdict, result.parameters, result.scope);

// %% A diagram
const show = (svg) => Deno.jupyter.display({ 'image/svg+xml': svg }, { raw: true });
await show(spaceTimeSvg(run(system, { seed: 1, trace: true })));

// %% A chart
const values = [2, 3, 4, 5].map((members) => ({
  members,
  messages: run(system, { parameters: { members }, seed: 1 }).metrics.messages.sent,
}));
const encoding = { x: { field: 'members' }, y: { field: 'messages', type: 'quantitative' } };
await show(await chartSvg({ data: { values }, mark: 'bar', encoding }, 'Messages'));
