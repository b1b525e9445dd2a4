// The configuration of a system whose nodes implement the Maelstrom protocol.

import type { Command } from './program.ts';
import type { Settings } from './settings.ts';
import type { Workload } from './workload.ts';

/**
 * The faults accepted by `--nemesis`. Maelstrom's names are used for the faults that Maelstrom also
 * has.
 */
export const NEMESES = ['partition', 'kill', 'pause', 'drop', 'duplicate'] as const;
export type Nemesis = (typeof NEMESES)[number];

export interface MaelstromDefinition {
  /** The `maelstrom ...` command line that identifies the system. */
  readonly name: string;
  readonly workload: Workload;
  readonly command: Command;
  /** The name of each node. */
  readonly names: readonly string[];
  readonly nemeses: readonly Nemesis[];
  readonly settings: Settings;
}
