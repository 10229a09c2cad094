import { cluster, hashOf } from '../test/studies/cluster.ts';
import { rowOf } from '../test/studies/comparisons.ts';
for (const p of ['user','cart','order','item']) { let n=0; for(let c=0;c<100;c++)for(const k of[0,1]) n+=hashOf(`${p}${c}:${k}`)%2;
const r=rowOf('a', cluster({ route: ({client,count})=>hashOf(`${p}${client}:${count%2}`)%2 })); console.log(p,n,r.figures.p50Ms,r.figures.messages,r.fewerClientsP50Ms, r.caveats.map(c=>c.kind).join())}
