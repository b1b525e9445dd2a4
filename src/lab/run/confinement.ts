// Real processes that run only because a simulated test has failed must change no file outside their own
// directories. The user has not chosen to run them.

import type { Attention } from './watch.ts';

export interface StartRequest extends Attention {
  /** Stops the processes and the adapter before any such change. Default: `false`. */
  readonly isConfined?: boolean;
  /** Distinguishes the instances that run at the same time. Default: `0`. */
  readonly clusterNumber?: number;
}

/** The code of the `HostError` with which a confined system then rejects. */
export const OUTSIDE_FILES = 'outside-files';
