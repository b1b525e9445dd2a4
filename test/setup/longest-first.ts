// Of the files that run at the same time, those that take minutes come first: begun last, one of them would keep all
// others waiting with a processor idle.

import type { TestSpecification } from 'vitest/node';
import { BaseSequencer } from 'vitest/node';

/** From `.ci/run`, which lists the slowest files of each step; the longest last. */
const LONGEST = [
  'test/systems/process/unanswered.test.ts',
  'test/systems/kvpaxos/hosts/live/outages.test.ts',
  'test/systems/process/clock.test.ts',
  'test/systems/process/system.test.ts',
  'test/cli/store/dev.test.ts',
  'test/systems/kvpaxos/hosts/live/kills.test.ts',
  'checker/test/cli/check.test.ts',
  'test/cli/processes.test.ts',
  'test/cli/queue/lost.long.test.ts',
  'test/report/large.long.test.ts',
  'test/systems/kvpaxos/explore/large.long.test.ts',
  'test/long/sound.long.test.ts',
  'test/scenarios.test.ts',
  'test/systems/kvpaxos/twins.test.ts',
  'test/cli/queue/killed.long.test.ts',
  'test/systems/kvpaxos/contract/generated.test.ts',
  'test/systems/maelstrom/nodes.test.ts',
  'test/systems/maelstrom/broken-nodes.test.ts',
];

const placeOf = ({ moduleId }: TestSpecification): number =>
  LONGEST.findIndex((file) => moduleId.endsWith(`/${file}`));

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((one, other) => placeOf(other) - placeOf(one));
  }
}
