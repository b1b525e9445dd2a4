import type { TestSpecification } from 'vitest/node';
import { BaseSequencer } from 'vitest/node';

const takesMinutes = ({ moduleId }: TestSpecification): number =>
  Number(/\/test\/(docs|package|cli\/queue)\//.test(moduleId));

/** Starts the slowest files first, so that no worker is idle while the last of them finishes. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((one, other) => takesMinutes(other) - takesMinutes(one));
  }
}
