// The correct variant of notes-system.ts, for a campaign that is interrupted during its plan.

import { notes } from './notes-system.ts';

export const system = notes('sync');
