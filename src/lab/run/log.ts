// Represents the log output of a system's nodes, and selects the lines to keep in a run record.

/** A line that a node printed. */
export interface LogLine {
  /** The node's index in the scenario. */
  readonly replica: number;
  /** The time at which linlab received the line, in milliseconds since the start of the run. */
  readonly atMs: number;
  readonly text: string;
}

export interface RunLog {
  /** The log lines, in chronological order for each node. Absent if no node printed anything. */
  readonly log?: readonly LogLine[];
  /** Present if the log was truncated. */
  readonly isLogCut?: true;
}

/** The maximum number of lines per node in a run record. */
const LINES_MAX = 100;

/** Returns up to `LINES_MAX` consecutive lines, centered on time `ms` where possible. */
function linesAround(lines: readonly LogLine[], ms: number): readonly LogLine[] {
  const before = lines.filter(({ atMs }) => atMs <= ms).length;
  const last = Math.max(0, lines.length - LINES_MAX);
  const from = Math.min(Math.max(0, before - LINES_MAX / 2), last);
  return lines.slice(from, from + LINES_MAX);
}

/** Truncates each node's log to the lines around the time `ms`, or to its last lines for infinity. */
export function truncateRunLog({ log = [], isLogCut }: RunLog, ms: number): RunLog {
  if (log.length === 0) return {};
  const nodes = [...new Set(log.map(({ replica }) => replica))];
  const retainedLines = nodes.flatMap((node) =>
    linesAround(
      log.filter(({ replica }) => replica === node),
      ms,
    ),
  );
  return {
    log: retainedLines,
    ...(isLogCut === true || retainedLines.length < log.length ? { isLogCut: true } : {}),
  };
}
