/** The checker must find the planted bugs of membership changes and leadership transfer. */
import type { AnySystem } from '../../src/index.ts';
import { raftMembersOverSet } from '../../src/protocols/index.ts';
import { describeFoundByChecker } from './found-by-checker.ts';
import { bugs } from './raft-membership-bugs.ts';

describeFoundByChecker(raftMembersOverSet as AnySystem, bugs, 'raft/');
