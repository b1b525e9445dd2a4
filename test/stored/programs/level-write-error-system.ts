// A LevelDB server that loses the writes that follow a write error.

import { level } from './level.ts';

export const system = level('write-error', ['disk-full', 'crash']);
