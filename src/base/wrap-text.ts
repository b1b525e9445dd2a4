// Breaks text into lines that fit a terminal.

/** A narrower column is harder to read than a line that overflows. */
const COLUMN_MIN = 20;

/**
 * Breaks `text` at spaces, and indents the later lines by the length of `prefix`. A word that is longer
 * than a line stays whole, because it may be a path to copy.
 */
export function wrapText(prefix: string, text: string, width: number): string[] {
  const room = Math.max(COLUMN_MIN, width - prefix.length);
  if (text.length <= room) return [prefix + text];
  const lines = text.match(new RegExp(`\\S.{0,${String(room - 1)}}(?= |$)|\\S+`, 'gmu')) ?? [];
  return lines.map((line, nth) => (nth === 0 ? prefix : ' '.repeat(prefix.length)) + line);
}
