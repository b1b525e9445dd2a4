/** Tests that only the whole, documented spellings have a meaning. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { meaningOf } from '../../src/formats/outcomes/spellings.ts';
import {
  MESSAGES,
  OUTAGE_PREFIXES,
  PREFIXES,
  SPELLINGS,
} from '../../src/formats/outcomes/vocabulary.ts';

it('the manual lists exactly the spellings of the vocabulary', () => {
  const page = readFileSync(new URL('../../docs/spellings.md', import.meta.url), 'utf8');
  const paragraphs = page.split('\n\n');
  for (const list of [...Object.values(SPELLINGS), PREFIXES, OUTAGE_PREFIXES])
    expect(paragraphs).toContain(list.map((text) => `\`${text}\``).join(', '));
  expect(paragraphs).toContain(['```text', ...MESSAGES, '```'].join('\n'));
});

it.each(Object.entries(SPELLINGS))(
  'a spelling of %s has no meaning inside free text',
  (meaning, list) => {
    for (const spelling of list) {
      const text = spelling.replace(/\{\w+\}/, '7');
      expect(meaningOf(text, '7'), text).toBe(meaning);
      for (const longer of [`saw ${text}`, `${text} earlier on`, `earlier: ${text}`])
        expect(meaningOf(longer, '7'), longer).toBeUndefined();
    }
  },
);

it.each([
  ['dial tcp 10.0.0.1:2379: connect: connection refused', 'unknown'],
  ['Get "http://n1/kv/x": read tcp 10.0.0.2:5->10.0.0.1:80: i/o timeout', 'timeout'],
  ['rpc error: code = Unavailable desc = error reading from server', 'unknown'],
  ['Error: 14 UNAVAILABLE: No connection established', 'unknown'],
  ['Error: connect ENOENT /run/db.sock', 'unknown'],
  ['OSError: [Errno 113] No route to host', 'unknown'],
  ['redis.exceptions.ConnectionError: anything', 'unknown'],
  ['503 Service Unavailable', 'unknown'],
  ['HTTP 200 OK', 'ok'],
  ["KeyError('x')", 'missing'],
  ["KeyError: 'x'", 'missing'],
  ['get x: key "x" not found', 'missing'],
  ['NoSuchKey: The specified key does not exist.', 'missing'],
  ["KeyError: 'body'", undefined],
  ['BucketError: not found', undefined],
  ['TimeoutError: not found', undefined],
  ['lookup db: not found', undefined],
  ['503 Not Found', undefined],
  ['rpc error: code = NotFound desc = no such table', undefined],
  ['-404', undefined],
  ['!ok', undefined],
])('the error %j of the key x means %s', (text, meaning) => {
  expect(meaningOf(text, 'x')).toBe(meaning);
});
