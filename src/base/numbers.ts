// Formats the numbers and times that people read, in the terminal and in reports.

/** `toLocaleString` with options would create a formatter on every call. */
const formatters: Intl.NumberFormat[] = [];

/** Formats a number with thousands separators. Only values below 100 keep a decimal. */
export function formatDecimal(value: number): string {
  const digits = Math.abs(value) < 100 ? 1 : 0;
  formatters[digits] ??= new Intl.NumberFormat('en', { maximumFractionDigits: digits });
  return formatters[digits].format(value);
}

/** Formats a count with its noun, such as `1 fault` or `3,000 faults`. */
export function pluralize(count: number, noun: string, plural = `${noun}s`): string {
  // The first use of a locale loads its data, which slows down every short command.
  const digits =
    Number.isInteger(count) && Math.abs(count) < 1000 ? String(count) : count.toLocaleString('en');
  return `${digits} ${count === 1 ? noun : plural}`;
}

/** Formats a fraction as a percentage, with one decimal place for values below 1%. */
export function formatPercent(fraction: number): string {
  const digits = fraction > 0 && fraction < 0.01 ? 1 : 0;
  return `${(fraction * 100).toFixed(digits)} %`;
}

/** Rounds down, so that `100 %` means all. */
export const formatShare = (part: number, whole: number): string =>
  `${String(Math.floor((100 * part) / Math.max(1, whole)))} %`;

/** Keeps two significant digits, so that a small probability does not read as zero. */
export const formatProbability = (probability: number): string =>
  `${String(Number((probability * 100).toPrecision(2)))} %`;

export function formatBytes(bytes: number): string {
  if (bytes < 1000) return `${String(bytes)} B`;
  const [size, unit] = bytes < 1e6 ? [bytes / 1000, 'kB'] : [bytes / 1e6, 'MB'];
  return `${formatDecimal(size < 10 ? size : Math.round(size))} ${unit}`;
}

function unitOf(ms: number): [unitMs: number, unit: string] {
  if (ms < 1000) return [1, 'ms'];
  if (ms < 120_000) return [1000, 's'];
  return ms < 3_600_000 ? [60_000, 'min'] : [3_600_000, 'h'];
}

/** Rounds a length of time for reading, as in `300 ms`, `2.5 s`, `20 min` or `24 h`. */
export function formatDuration(ms: number): string {
  const [unitMs, unit] = unitOf(ms);
  return `${formatDecimal(ms / unitMs)} ${unit}`;
}

/** Rounds a remaining time to whole seconds or minutes, and formats it as a duration. */
export function formatEstimate(seconds: number): string {
  const rounded = seconds < 120 ? Math.ceil(seconds) : 60 * Math.round(seconds / 60);
  return formatDuration(1000 * Math.max(1, rounded));
}

/** Rounds a moment of a run or a range of them, as in `1.5 ms`, `116–118 ms` or `60.4 s`. */
export function formatTime(fromMs: number, toMs = fromMs): string {
  const [divisor, unit] = fromMs < 10_000 ? [1, 'ms'] : [1000, 's'];
  const ends = [fromMs / divisor, toMs / divisor].map((time) =>
    Number(time.toFixed(time < 100 ? 1 : 0)),
  );
  return `${[...new Set(ends)].join('–')} ${unit}`;
}

/** Formats a cell of a table whose heading names the unit. */
export const formatMsCell = (ms: number | null): string =>
  ms === null ? '' : String(Math.round(ms * 100) / 100);

/** Formats a time precisely enough to tell the steps of a run apart. */
export const formatMs = (ms: number): string => `${formatMsCell(ms)} ms`;
