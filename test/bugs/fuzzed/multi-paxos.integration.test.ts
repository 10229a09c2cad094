/** Planted bugs of Multi-Paxos, found by the fuzzer. */
import { type AnySystem, replay, variant } from 'counterpoint';
import { fuzz } from 'counterpoint/fuzzing';
import { multiPaxos, multiPaxosOverSet } from 'counterpoint/protocols';
import { expect, test } from 'vitest';
import { describeFoundByFuzzer } from '../found-by-fuzzer.ts';
import { bugs, halfQuorums, noCatchUp } from '../multi-paxos-bugs.ts';

const system = multiPaxos as AnySystem;
const checked = multiPaxosOverSet as AnySystem;
const twoClients = { clients: 2, commands: 2, ballots: 1000 };

describeFoundByFuzzer('multi-paxos', [
  {
    system,
    checked,
    // The bug in which a server forgets an earlier vote needs 70 runs, so only the checker tests it.
    bugs: bugs.filter(({ name }) => name !== 'server-amnesia'),
    options: { runs: 30, parameters: { servers: 3, ...twoClients } },
    longer: 3,
    real: { servers: 3, ...twoClients },
  },
  {
    system,
    checked,
    bugs: [halfQuorums],
    options: { runs: 30, parameters: { servers: 2, ...twoClients } },
    longer: 3,
    real: { servers: 2, ...twoClients },
  },
]);

test(noCatchUp.mutation, () => {
  const { name, variation, parameters, breaks } = noCatchUp;
  const broken = variant(system, name, variation) as AnySystem;
  const [violation] = fuzz(broken, { runs: 10, parameters }).violations;
  expect(breaks).toContain(violation?.property);
  expect(replay(broken, (violation as NonNullable<typeof violation>).runFile).same).toBe(true);
});
