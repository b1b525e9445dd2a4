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

/** Parses the output of `kvpaxos export`. */
export function parseExport(text: string): Record<string, string> {
  const lines = text.split('\n').filter(Boolean);
  const entries = lines.map((line) => JSON.parse(line) as { key: string; value: string });
  return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
}
