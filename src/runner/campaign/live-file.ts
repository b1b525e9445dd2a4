// Maintains `live.json`, which publishes a campaign's progress and process identity for
// `linlab serve` and `linlab watch`. The coordinating process writes the file about once per second
// and deletes it after saving the final result.

import { rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import type { Progress } from '../../lab/campaign/campaign.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';
import { secondsLeft } from '../../lab/campaign/progress.ts';
import type { LiveOutput } from '../../schemas/live.ts';
import { CliError } from '../errors.ts';
import type { Workspace } from '../workspace.ts';
import type { CampaignFolder } from './folder.ts';
import { findingOutputs } from './folder.ts';
import { writeText } from '../files.ts';
import { unknownOutputs } from './unknown-cases.ts';
import { LIVE_FILE } from './layout.ts';
import { processStat } from './status.ts';

const WRITE_EVERY_MS = 1000;

/** The fields that stay constant for the whole campaign. */
export type LiveMetadata = Pick<
  LiveOutput,
  'id' | 'system' | 'host' | 'seed' | 'marksMax' | 'shard'
>;

export interface LiveFile {
  /** Records progress. Writes the file if the phase changed or the write interval has elapsed. */
  readonly update: (progress: Progress) => void;
  /** Writes the file immediately, to publish a new finding or undecided case. */
  readonly flush: () => void;
  /**
   * Stops updating. Deletes the file if `errorMessage` is null, and otherwise records the error in
   * the file.
   */
  readonly close: (errorMessage: string | null) => void;
}

const STARTING: Progress = {
  phase: 'starting',
  cases: 0,
  casesMax: null,
  seconds: 0,
  secondsMax: null,
  casesPerSecond: 0,
  virtualSeconds: 0,
  findings: 0,
  marks: 0,
  states: 0,
  chanceOfNew: null,
  verdicts: { linearizable: 0, holds: 0, violation: 0, unknown: 0 },
};

/**
 * Starts publishing a campaign's progress. Ignores write errors, so that a full disk does not stop
 * the campaign.
 */
export function newLiveFile(
  io: Workspace,
  folder: CampaignFolder,
  metadata: LiveMetadata,
): LiveFile {
  const path = join(folder.path, LIVE_FILE);
  const startedAt = new Date().toISOString();
  const since = processStat(process.pid)?.since ?? null;
  const processInfo = { pid: process.pid, since, machine: hostname() };
  let progress = STARTING;
  let lastProgressAt = performance.now();
  let writtenAt = -Infinity;
  const write = (errorMessage: string | null): void => {
    writtenAt = performance.now();
    const seconds = progress.seconds + (writtenAt - lastProgressAt) / 1000;
    const currentProgress = { ...progress, verdicts: { ...progress.verdicts }, seconds };
    const live: LiveOutput = {
      format: 'linlab/live@1',
      ...metadata,
      process: processInfo,
      startedAt,
      updatedAt: new Date().toISOString(),
      progress: currentProgress,
      secondsLeft: secondsLeft(currentProgress),
      findings: findingOutputs(io, folder),
      failed: errorMessage,
      unknowns: unknownOutputs(io, folder.path, folder.unknowns),
    };
    try {
      writeText(io, path, JSON.stringify(withoutSecrets(live)));
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
    }
  };
  write(null);
  // Write on a timer as a heartbeat, because some runs give no progress updates.
  const timer = setInterval(() => write(null), WRITE_EVERY_MS).unref();
  return {
    update: ({ hint: _, waiting: _waiting, ...next }) => {
      const hasPhaseChanged = next.phase !== progress.phase;
      progress = next;
      lastProgressAt = performance.now();
      if (hasPhaseChanged || lastProgressAt - writtenAt >= WRITE_EVERY_MS) write(null);
    },
    flush: () => write(null),
    close: (errorMessage) => {
      clearInterval(timer);
      if (errorMessage === null) rmSync(resolve(io.cwd, path), { force: true });
      else write(errorMessage);
    },
  };
}
