// Lets a front end choose where a system saves the logs of servers that did not start.

import type { SystemUnderTest } from './system.ts';

export interface SavesStartLogs {
  /** Later logs go to a new directory in `folder`, which is an absolute path. */
  readonly saveStartLogsIn?: (folder: string) => void;
}

/** Without this call, the logs go to the machine's temporary directory. */
export const saveStartLogsIn = (system: SystemUnderTest & SavesStartLogs, folder: string): void =>
  system.saveStartLogsIn?.(folder);
