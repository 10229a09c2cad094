// Checks that the same seed gives the same result across processes and Node versions.

import { installNode, root, run, step } from './user-project.mjs';

const commands = [
  'run two-phase-commit --seed 7',
  'run kv-raft --seed 7 --faults swarm',
  'run docs/examples/saga.ts --seed 7',
  'fuzz paxos --seed 7 --runs 80 --workers 1',
];

try {
  const nodes = [process.execPath, process.execPath, installNode('26.0.0')];
  for (const command of commands) {
    step(command);
    const results = nodes.map((node) => resultOf(node, command));
    const other = results.findIndex((result) => result !== results[0]);
    if (other >= 0)
      throw new Error(
        `${nodes[0]} gives ${results[0]}\nbut ${nodes[other]} gives ${results[other]}`,
      );
  }
  console.log(`check:determinism: each command has one result in ${nodes.length} processes`);
} catch (error) {
  console.error(`check:determinism: ${error.message}`);
  process.exitCode = 1;
}

/** The digest of a run, or how many runs of a campaign reached each state and transition. */
function resultOf(node, command) {
  const output = run(node, ['bin/counterpoint.mjs', ...command.split(' '), '--json'], root);
  const { digest, coverage } = JSON.parse(output);
  if (!(digest || coverage)) throw new Error(`no digest or coverage in ${output.slice(0, 500)}`);
  return JSON.stringify(digest ?? coverage);
}
