// The shrinkers with the hooks of kvpaxos.

import { KVPAXOS_SHRINK_HOOKS } from '../../src/kvpaxos/testing/shrink/shrinking.ts';
import { shrinkFlaky as shrinkAnyFlaky } from '../../src/lab/shrink/flaky.ts';
import { shrink as shrinkAny } from '../../src/lab/shrink/shrink.ts';

export const shrink: typeof shrinkAny = (request) =>
  shrinkAny({ shrinking: KVPAXOS_SHRINK_HOOKS, ...request });

export const shrinkFlaky: typeof shrinkAnyFlaky = (request) =>
  shrinkAnyFlaky({ shrinking: KVPAXOS_SHRINK_HOOKS, ...request });
