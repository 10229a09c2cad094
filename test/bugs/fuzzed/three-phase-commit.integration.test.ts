/** Planted bugs of three-phase commit, found by the fuzzer. */
import type { AnySystem } from 'counterpoint';
import { threePhaseCommit } from 'counterpoint/protocols';
import { describeFoundByFuzzer } from '../found-by-fuzzer.ts';
import { bugs } from '../three-phase-commit-bugs.ts';

describeFoundByFuzzer('three-phase-commit', [
  {
    system: threePhaseCommit as AnySystem,
    bugs,
    // No partitions are injected, since three-phase commit guarantees nothing under them. Shrunk runs stay long,
    // because a waiting site keeps retrying until its timeouts expire.
    options: { runs: 2000, kinds: ['crash', 'duplication'] },
    longer: 4,
  },
]);
