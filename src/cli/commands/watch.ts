// `linlab watch` shows the progress of a campaign that runs in another process, and exits with the
// campaign's exit code. It only reads the campaign directory, so any number of watchers can run at
// once.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { totalsOf } from '../../lab/campaign/whole-campaign.ts';
import { headlineEnding } from '../../report/campaign/stages.ts';
import { resultJsonOf } from '../../runner/campaign/result-json.ts';
import { CliError } from '../../runner/errors.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import type { LiveOutput, WatchOutput } from '../../schemas/live.ts';
import type { CampaignOutput, FindingOutput, UndecidedCaseOutput } from '../../schemas/output.ts';
import { casePathOf, PROGRESS_FILE, REPORT_FILE } from '../../runner/campaign/layout.ts';
import type { CampaignStatus } from '../../runner/campaign/status.ts';
import {
  campaignStatus,
  EXIT_CAMPAIGN_DIED,
  exitCodeOfCampaign,
} from '../../runner/campaign/status.ts';
import type { Context } from '../io/context.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { isFolder, displayPath } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson, printStderr } from '../io/io.ts';
import { newProgressView } from '../output/progress.ts';
import { colorVerdict, describeCounts } from '../output/format.ts';

const POLL_INTERVAL_MS = 250;

/** Displays the status updates of a campaign. */
interface Watcher {
  readonly onUpdate: (live: LiveOutput) => void;
  readonly onEnd: (status: FinalStatus) => ExitCode;
  /** Cleans up when the user stops watching before the campaign ends. */
  readonly close: () => void;
}

type FinalStatus = Exclude<CampaignStatus, { kind: 'running' }>;

function noCampaignError(folder: string): CliError {
  const text = `there is no campaign in ${folder}: expected live.json (a running campaign) or campaign.json (a finished campaign)`;
  return new CliError('file', text, folder);
}

/** Returns a hint on how to resume the campaign, or an empty string if no progress was saved. */
function resumeHint(io: Io, folder: string): string {
  if (!existsSync(resolve(io.cwd, folder, PROGRESS_FILE))) return '';
  return `; resume with: ${io.command} run --resume ${quoteArgument(folder)}`;
}

/** Creates a watcher that prints each update as one line of JSON. */
function jsonWatcher(io: Io, folder: string): Watcher {
  const printLine = (rest: Omit<WatchOutput, 'format'>): void =>
    printJson(io, { format: 'linlab/watch@1', ...rest });
  return {
    onUpdate: (live) => printLine({ state: 'running', live, campaign: null, exitCode: null }),
    onEnd: (status) => {
      const exitCode = exitCodeOf(status, folder);
      if (status.kind === 'ended') {
        printLine({
          state: 'ended',
          live: null,
          campaign: resultJsonOf(status.campaign),
          exitCode,
        });
      } else if (status.kind === 'died' || status.kind === 'failed') {
        printLine({ state: status.kind, live: status.live, campaign: null, exitCode });
      }
      return exitCode;
    },
    close: () => undefined,
  };
}

function exitCodeOf(status: FinalStatus, folder: string): ExitCode {
  switch (status.kind) {
    case 'ended':
      return exitCodeOfCampaign(status.campaign);
    case 'died':
      return EXIT_CAMPAIGN_DIED;
    case 'failed':
      return EXIT.internal;
    case 'unreadable':
      throw new CliError('input', status.why, folder);
    case 'none':
      throw noCampaignError(folder);
  }
}

function printResult(io: Io, folder: string, campaign: CampaignOutput, exitCode: ExitCode): void {
  const verdict = campaignVerdict(campaign);
  const colors = colorsFor(io, io.stdout);
  print(io, colorVerdict(colors, verdict, describeCounts(campaign) + headlineEnding(campaign)));
  for (const gap of describeGaps({ ...campaign, ...totalsOf(campaign) })) print(io, `  ${gap}`);
  if (exitCode === EXIT.interrupted)
    print(io, `  the campaign was interrupted${resumeHint(io, folder)}`);
  print(io, `report: ${displayPath(io, resolve(io.cwd, folder, REPORT_FILE))}`);
}

/** Creates a watcher that shows a progress line, each new finding and the final result. */
async function textWatcher(io: Io, folder: string, interrupt: AbortSignal): Promise<Watcher> {
  const view = await newProgressView(io, false, interrupt);
  const reportedKeys = new Set<string>();
  const reportNewFindings = (findings: readonly FindingOutput[]): void => {
    for (const { signature, anomaly, firstCase, scenario } of findings) {
      if (reportedKeys.has(signature)) continue;
      reportedKeys.add(signature);
      const path = casePathOf(folder, 'findings', scenario);
      const message = `found ${anomaly} in case ${firstCase.toLocaleString('en')}`;
      view.log(`${message}: ${displayPath(io, resolve(io.cwd, path))}`);
    }
  };
  const reportNewUnknowns = (unknowns: readonly UndecidedCaseOutput[]): void => {
    for (const { case: index, scenario } of unknowns) {
      const name = `case ${index.toLocaleString('en')}`;
      if (reportedKeys.has(name)) continue;
      reportedKeys.add(name);
      const path = casePathOf(folder, 'unknowns', scenario);
      view.log(`unknown verdict in ${name}: ${displayPath(io, resolve(io.cwd, path))}`);
    }
  };
  let hasPrintedHeader = false;
  return {
    onUpdate: ({ system, host, seed, findings, unknowns, progress }) => {
      if (!hasPrintedHeader) view.log(`${system} on ${host}, seed ${String(seed)}`);
      hasPrintedHeader = true;
      reportNewFindings(findings);
      reportNewUnknowns(unknowns);
      view.update(progress);
    },
    onEnd: (status) => {
      view.end();
      const exitCode = exitCodeOf(status, folder);
      if (status.kind === 'ended') {
        if (hasPrintedHeader) reportNewFindings(status.campaign.findings);
        if (hasPrintedHeader) reportNewUnknowns(status.campaign.unknowns ?? []);
        printResult(io, folder, status.campaign, exitCode);
      } else if (status.kind === 'died') {
        const { pid, machine } = status.live.process;
        const processLabel = `process ${String(pid)} on ${machine}`;
        reportNewFindings(status.live.findings);
        print(
          io,
          `the campaign has died: ${processLabel} stopped without writing a result${resumeHint(io, folder)}`,
        );
      } else if (status.kind === 'failed') {
        print(io, `the campaign has failed: ${status.why}${resumeHint(io, folder)}`);
      }
      return exitCode;
    },
    close: view.end,
  };
}

export async function watchCommand(
  { io, setExitCode }: Context,
  folder: string,
  json: boolean,
): Promise<void> {
  if (!isFolder(io, folder)) throw new CliError('file', `${folder} is not a directory`, folder);
  const absolute = resolve(io.cwd, folder);
  const signal = io.listenForInterrupt('stopped watching (the campaign keeps running)');
  const watcher = json ? jsonWatcher(io, folder) : await textWatcher(io, folder, signal);
  let lastUpdatedAt = '';
  while (!signal.aborted) {
    const status = campaignStatus(absolute);
    if (status.kind !== 'running') {
      // The directory may have been deleted since the last poll.
      if (status.kind === 'none' && lastUpdatedAt !== '')
        printStderr(io, `the campaign in ${folder} was removed`);
      return setExitCode(watcher.onEnd(status));
    }
    const { live } = status;
    if (live.updatedAt !== lastUpdatedAt) watcher.onUpdate(live);
    lastUpdatedAt = live.updatedAt;
    await wait(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
  watcher.close();
  setExitCode(EXIT.interrupted);
}
