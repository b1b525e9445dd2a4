// Number formatting for command output.

export function pluralize(count: number, noun: string, plural = `${noun}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? noun : plural}`;
}

export function formatDecimal(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 });
}

/** Formats a fraction as a percentage, with one decimal place for values below 1%. */
export function formatPercent(fraction: number): string {
  const digits = fraction > 0 && fraction < 0.01 ? 1 : 0;
  return `${(fraction * 100).toFixed(digits)} %`;
}

/** Rounds a time or a range of times for reading, as in `1.5 ms`, `116–118 ms` or `60.4 s`. */
export function formatTime(fromMs: number, toMs = fromMs): string {
  const [divisor, unit] = fromMs < 10_000 ? [1, 'ms'] : [1000, 's'];
  const ends = [fromMs / divisor, toMs / divisor].map((time) =>
    Number(time.toFixed(time < 100 ? 1 : 0)),
  );
  return `${[...new Set(ends)].join('–')} ${unit}`;
}
