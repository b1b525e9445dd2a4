// Shows campaign progress on stderr. On a terminal, a single line updates in place. Otherwise, a
// new line is printed every few seconds.

import {
  formatDecimal,
  formatDuration,
  formatEstimate,
  formatPercent,
  pluralize,
} from '../../base/numbers.ts';
import type { Progress } from '../../lab/campaign/campaign.ts';
import { fractionDone, secondsLeft } from '../../lab/campaign/progress.ts';
import type { Attendance } from '../../runner/attend.ts';
import { SILENCE_MS_MAX } from '../../runner/attend.ts';
import type { ProgressView } from '../../runner/campaign/views.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, sanitizeOutput, printStderr } from '../io/io.ts';
import { maskSecrets } from 'linlab/porcupine/internal/text';

const REDRAW_MS = 100;
const PLAIN_LINE_MS = 5000;

const PHASES: Readonly<Record<Progress['phase'], string>> = {
  starting: 'starting',
  running: '',
  shrinking: 'shrinking a failure',
  confirming: 'confirming a failure over ZeroMQ',
  repeating: 'rerunning a failure',
  stopping: 'stopping',
};

const activityParts = ({ phase, waiting }: Progress): string[] => [
  ...(PHASES[phase] === '' ? [] : [PHASES[phase]]),
  ...(waiting === undefined ? [] : [waiting]),
];

/** Formats the default progress line: cases completed, bugs found and time remaining. */
export function shortProgressLine(progress: Progress, left = secondsLeft(progress)): string {
  const { phase, cases, casesMax, verdicts, findings } = progress;
  const done = fractionDone(progress);
  const share = typeof done === 'number' ? `${String(Math.floor(done * 100))} %` : done;
  const limitText = casesMax === null ? '' : ` of ${casesMax.toLocaleString('en')}`;
  const unexamined =
    verdicts.violation === 0
      ? 'nothing found'
      : `${verdicts.violation.toLocaleString('en')} failed`;
  const parts = [
    `${cases.toLocaleString('en')}${limitText} ${casesMax === null && cases === 1 ? 'case' : 'cases'}`,
    findings === 0 ? unexamined : `${pluralize(findings, 'bug')} found`,
    ...(verdicts.unknown > 0 ? [`${String(verdicts.unknown)} unknown`] : []),
    ...(!left || phase === 'stopping' ? [] : [`${formatEstimate(left)} left`]),
    ...activityParts(progress),
  ];
  return `${share === null ? '' : `${share}  `}${parts.join(' · ')}`;
}

/** Formats the verbose progress line, which includes throughput and coverage. */
export function progressLine(progress: Progress, left = secondsLeft(progress)): string {
  const { phase, cases, casesMax, casesPerSecond, virtualSeconds, verdicts, findings } = progress;
  const { marks, states, chanceOfNew } = progress;
  const limitText = casesMax === null ? '' : ` of ${casesMax.toLocaleString('en')}`;
  const parts = [
    `${cases.toLocaleString('en')}${limitText} ${casesMax === null && cases === 1 ? 'case' : 'cases'}`,
    `${formatDecimal(casesPerSecond)}/s`,
    `${formatDuration(1000 * virtualSeconds)} virtual`,
    pluralize(findings, 'finding'),
    ...(marks > 0 ? [pluralize(marks, 'coverage point')] : []),
    ...(states > 0 ? [pluralize(states, 'state')] : []),
    ...(chanceOfNew === null ? [] : [`${formatPercent(chanceOfNew)} new`]),
    ...(verdicts.unknown > 0 ? [`${String(verdicts.unknown)} unknown`] : []),
    ...(!left || phase === 'stopping' ? [] : [`${formatEstimate(left)} left`]),
    ...activityParts(progress),
  ];
  return parts.join(' · ');
}

/** Formats a campaign's progress as one line. */
type ProgressFormatter = (progress: Progress) => string;

async function liveView(
  io: Io,
  interrupt: AbortSignal,
  format: ProgressFormatter,
): Promise<ProgressView> {
  const { createLogUpdate } = await import('log-update');
  const log = createLogUpdate(io.stderr);
  const colors = colorsFor(io, io.stderr);
  let drawnAt = -Infinity;
  let phase: Progress['phase'] | null = null;
  interrupt.addEventListener('abort', log.clear);
  return {
    update: (progress) => {
      const now = performance.now();
      if (progress.phase === phase && now - drawnAt < REDRAW_MS) return;
      drawnAt = now;
      phase = progress.phase;
      const line = format(progress);
      log(sanitizeOutput(progress.findings > 0 ? colors.red(line) : maskSecrets(line)));
    },
    log: (text) => {
      log.clear();
      printStderr(io, text);
    },
    end: () => {
      interrupt.removeEventListener('abort', log.clear);
      log.clear();
      log.done();
    },
  };
}

/** With `showsOnlyWaits`, as for `--json`, a line appears only while a run is in a long wait. */
function plainView(io: Io, format: ProgressFormatter, showsOnlyWaits: boolean): ProgressView {
  let writtenAt = performance.now();
  let previous: Progress | null = null;
  let writtenCases = 0;
  return {
    update: (progress) => {
      const { phase, cases, waiting } = progress;
      const now = performance.now();
      const startsShrinking = phase === 'shrinking' && previous?.phase !== 'shrinking';
      const startsWaiting = waiting !== undefined && previous?.waiting === undefined;
      previous = progress;
      if (showsOnlyWaits && waiting === undefined) return;
      const intervalMs = cases === writtenCases ? SILENCE_MS_MAX : PLAIN_LINE_MS;
      if (now - writtenAt < intervalMs && !startsShrinking && !startsWaiting) return;
      writtenAt = now;
      writtenCases = cases;
      printStderr(io, showsOnlyWaits ? String(waiting) : format(progress));
    },
    log: (text) => printStderr(io, text),
    end: () => undefined,
  };
}

/** Shows the progress of work other than cases. With `--json`, it shows only long waits. */
export const attendanceOf = (
  io: Io,
  activity: string,
  { json }: { readonly json?: boolean | undefined },
  interrupt?: AbortSignal,
): Attendance => ({
  activity: json === true ? null : activity,
  print: (line) => printStderr(io, line),
  interrupt,
});

interface ProgressOptions {
  readonly isVerbose?: boolean | undefined;
  readonly findingsMax?: number | null;
}

/**
 * Creates the progress view that suits stderr. When `interrupt` aborts, the view clears its line to
 * make room for the interrupt message.
 */
export async function newProgressView(
  io: Io,
  json: boolean,
  interrupt: AbortSignal,
  { isVerbose = false, findingsMax = null }: ProgressOptions = {},
): Promise<ProgressView> {
  // Updating a line in place requires a terminal that reports its width.
  const canRedraw = io.stderr.isTTY === true && io.stderr.columns !== 0;
  // Nothing shows when a limit on findings will end the campaign.
  const format: ProgressFormatter = (progress) =>
    (isVerbose ? progressLine : shortProgressLine)(
      progress,
      findingsMax === null ? secondsLeft(progress) : null,
    );
  const view =
    canRedraw && !json ? await liveView(io, interrupt, format) : plainView(io, format, json);
  return {
    ...view,
    update: (progress) => {
      if (progress.hint !== undefined) view.log(progress.hint);
      view.update(progress);
    },
  };
}
