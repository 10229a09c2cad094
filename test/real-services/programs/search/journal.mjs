/** A server that keeps a journal in memory, and with MODE has one more behaviour. */
import { createServer } from 'node:http';

const { MODE, FORBIDDEN } = process.env;
let journal = '';
let polls = 0;

const ask = (body) => fetch('http://journal/poll', { method: 'POST', body }).catch(() => {});
const poll = (ms, body) => setInterval(() => ask(body()), ms);
if (MODE === 'early poller') setTimeout(() => ask('').then(() => poll(1000, () => '')), 50);
if (MODE === 'poller') poll(200, () => 'anything new?');
if (MODE === 'counting poller') poll(200, () => `poll ${++polls}`);

createServer((request, response) => {
  const entry = request.url.slice(1);
  if (MODE === 'broken') response.statusCode = 500;
  else if (entry !== 'poll') journal += entry;
  // Only a repeated request arms this timer.
  if (MODE === 'slow timer' && /(.)\1/.test(journal)) setTimeout(() => process.exit(1), 50_000);
  const noise = MODE === 'nondeterministic' ? process.cpuUsage().user : '';
  const isHidden = MODE === 'terse' && !new RegExp(FORBIDDEN).test(journal);
  response.end(entry === 'poll' || isHidden ? '' : journal + noise);
}).listen(80);
