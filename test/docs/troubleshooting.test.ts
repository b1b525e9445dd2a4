import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../setup/sources.ts';
import { readPage } from '../support/markdown.ts';

/** Returns the messages that no source file contains. In a message, `...` stands for any text. */
function missingFromSource(messages: readonly string[]): string[] {
  const sources = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(ROOT, 'src', file), 'utf8'));
  const isInSource = (message: string): boolean =>
    sources.some((text) => message.split('...').every((part) => text.includes(part.trim())));
  return messages.filter((message) => !isInSource(message));
}

test.each([
  ['a troubleshooting heading', 'troubleshooting.md', /(?<=^### `).*(?=`$)/gm],
  ['the first column of the consensus guide', 'consensus.md', /(?<=^\| `)[^`]* [^`]*(?=`)/gm],
])('every message in %s appears in the source', (_, page, pattern) => {
  const messages = readPage(`docs/guides/${page}`).match(pattern) ?? [];
  expect(messages.length).toBeGreaterThan(10);
  expect(missingFromSource(messages)).toEqual([]);
});
