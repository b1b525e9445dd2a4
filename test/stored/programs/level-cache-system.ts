// A LevelDB server whose cache differs from its database after overlapping writes.

import { level } from './level.ts';

export const system = level('cache', ['crash']);
