// The contents of the store that freeze/files.sh fills.

/** Returns the keys and values in the directories, backup and export of a release. */
export function storedEntries(release: string): Record<string, string> {
  const numbered = Array.from({ length: 19 }, (_, index) => [
    `key-${String(index + 1)}`,
    `value ${String(index + 1)}`,
  ]);
  // Version 0.1.0 has neither commits nor expiring keys.
  const expiring = release === '0.1.0' ? {} : { lease: 'held', 'pair/a': '1', 'pair/b': '2' };
  return { ...Object.fromEntries(numbered), greeting: 'hello, wörld', ...expiring };
}

interface ExportLine {
  readonly key: string;
  readonly value: string;
  readonly expiresAt?: string;
}

const linesOf = (text: string): ExportLine[] =>
  text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as ExportLine);

/** Parses the output of `kvpaxos export`. */
export function parseExport(text: string): Record<string, string> {
  return Object.fromEntries(linesOf(text).map(({ key, value }) => [key, value]));
}

/** Returns the time in milliseconds at which each expiring key of an export ends. */
export function parseExpiries(text: string): Map<string, number> {
  return new Map(
    linesOf(text).flatMap(({ key, expiresAt }) =>
      expiresAt ? [[key, Date.parse(expiresAt)]] : [],
    ),
  );
}
