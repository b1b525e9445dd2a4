import type { TestSpecification } from 'vitest/node';
import { BaseSequencer } from 'vitest/node';

/** The most expensive test files are in these directories, as `.ci/run` shows. The worst is last. */
const SLOW_DIRECTORIES = [
  'cli/queue',
  'report',
  'systems/maelstrom',
  'systems/real',
  'race/services',
  'package',
  'docs',
];

const slowness = ({ moduleId }: TestSpecification): number =>
  SLOW_DIRECTORIES.findIndex((directory) => moduleId.includes(`/test/${directory}/`));

/**
 * Starts each project's slowest files first, so that no worker is idle while the last of them finishes.
 *
 * Projects whose files have their own processes are interleaved, which puts tests that wait beside
 * tests that compute. The others follow in turn, because Vitest reuses a process only for the next
 * file in its queue.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    return projects
      .flatMap((project) =>
        sorted
          .filter((file) => file.project === project)
          .sort((left, right) => slowness(right) - slowness(left))
          .map((file, index, { length }) => ({
            file,
            position: project.config.isolate ? index / length : 1,
          })),
      )
      .sort((left, right) => left.position - right.position)
      .map(({ file }) => file);
  }
}
