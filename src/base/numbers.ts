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
