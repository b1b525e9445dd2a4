// A LevelDB server that loses an acknowledged write at a power loss.

import { level } from './level.ts';

export const system = level('unsynced', ['power-loss']);
