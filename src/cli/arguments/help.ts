// Formats the help sections that follow a command's options: examples and exit codes.

/** Formats the examples section. Each line is a complete shell command. */
export function examples(...lines: readonly [string, ...string[]]): string {
  const title = lines.length === 1 ? 'Example:' : 'Examples:';
  return ['', title, ...lines.map((line) => `  ${line}`)].join('\n');
}

export function exitCodes(meanings: Readonly<Record<number, string>>): string {
  const lines = Object.entries(meanings).map(
    ([code, meaning]) => `  ${code.padEnd(3)}  ${meaning}`,
  );
  return ['', 'Exit codes:', ...lines].join('\n');
}
