// A string full of terminal escapes and CI commands, for testing that output is sanitized.

/** Letters and emoji that sanitizing must preserve. */
export const READABLE = 'é世界سلام 👩\u200d👧';

/**
 * Clears the screen, sets colors and the window title, reverses the text direction, and issues
 * commands to four CI systems.
 */
export const HOSTILE_TEXT = [
  `${READABLE} \u001b[2J\u001b[31m\u009b5m\u001b]0;title\u0007\u202eleft\u2066\u2028\u007f\b`,
  '::error::of GitHub',
  '\u00a0 ::add-mask::word',
  'said ##[warning]of GitHub ##vso[task.complete] ##teamcity[buildStop]',
  '\u001b[0Ksection_start:1:gitlab\r\u001b[0Kheader\rover it',
].join('\n');

/** The hostile text on a single line, for use in file names and arguments. */
export const HOSTILE_LINE = HOSTILE_TEXT.replaceAll('\n', ' ');

const COMMANDS = [
  /(?![\n\t])[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/u,
  /##[\w.-]*\[/,
  /^\s*::[a-z][^\n]*::/im,
];

/**
 * Returns excerpts around the terminal or CI commands in `text`. The list is empty if the text is
 * safe to print.
 */
export function findControlSequences(text: string): string[] {
  return COMMANDS.flatMap((command) => {
    const index = text.search(command);
    return index < 0 ? [] : [JSON.stringify(text.slice(Math.max(0, index - 60), index + 40))];
  });
}
