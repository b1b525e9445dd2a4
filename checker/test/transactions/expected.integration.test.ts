/**
 * Checks public and recorded histories against their known verdicts. The columns of
 * `transactions/expected.tsv` are file, workload, level and validity.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readTransactions } from '../../src/formats/index.ts';
import type { IsolationLevel, TransactionEvent } from '../../src/index.ts';
import type { MicroOperation } from '../../src/transactions/types.ts';
import { checkTransactions } from '../../src/index.ts';
import { bytesOfFile } from '../../src/text/read-bytes.ts';
import { decodeText } from '../../src/text/decode.ts';
import { recordedDir } from '../recorded.ts';

/** In AWDIT's format, a line of `=` ends a session and a line of `-` ends a transaction. */
const readAwdit = (text: string): TransactionEvent[] =>
  text.split(/^=+$/m).flatMap((session, process) =>
    session.split(/^-+$/m).map((lines) => ({
      process,
      type: 'ok',
      value: [...lines.matchAll(/^([rw]) (\d+) (\d+)/gm)].map(
        ([, action, key, value]) => [action, key, value] as MicroOperation,
      ),
    })),
  );

if (recordedDir === null) {
  it.skip('skipped: no recorded histories', () => undefined);
} else {
  const directory = join(recordedDir, 'transactions');
  it('recorded transaction histories get their known verdicts', { tags: 'search' }, () => {
    const rows = readFileSync(join(directory, 'expected.tsv'), 'utf8').trim().split('\n').slice(1);
    const wrong = rows.filter((row) => {
      const [file = '', , level = '', isValid] = row.split('\t');
      const text = decodeText(bytesOfFile(join(directory, file)));
      const isAwdit = file.startsWith('awdit');
      // Each of AWDIT's levels includes the order of a session.
      const isolation = (
        isAwdit && level !== 'causal' ? `strong-session-${level}` : level
      ) as IsolationLevel;
      const { verdict } = checkTransactions(
        isAwdit ? readAwdit(text) : readTransactions(text, file),
        { isolation },
      );
      return verdict === 'unknown' || (verdict === 'violation') === (isValid === 'true');
    });
    expect(rows.length).toBeGreaterThan(0);
    expect(wrong).toEqual([]);
  });
}
