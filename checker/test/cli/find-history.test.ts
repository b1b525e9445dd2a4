/** Tests locating the history file in Jepsen's test and store directories. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findHistoryFiles } from '../../src/cli/find-history.ts';

const store = mkdtempSync(join(tmpdir(), 'porcupine-ts-store-'));
afterAll(() => rmSync(store, { recursive: true }));

function createFile(...path: string[]): void {
  const file = join(store, ...path);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, '');
}

describe('findHistoryFiles', () => {
  beforeAll(() => {
    createFile('etcd', '20260801T100000.000Z', 'history.edn');
    createFile('etcd', '20260801T100000.000Z', 'history.txt');
    createFile('etcd', '20260802T100000.000Z', 'history.txt');
    createFile('etcd', '20260802T100000.000Z', 'jepsen.log');
    createFile('killed', '20260803T100000.000Z', 'test.jepsen');
  });

  it('prefers history.edn to history.txt, and history.txt to jepsen.log', async () => {
    const first = join(store, 'etcd', '20260801T100000.000Z');
    expect(await findHistoryFiles(first)).toEqual([join(first, 'history.edn')]);
    const second = join(store, 'etcd', '20260802T100000.000Z');
    expect(await findHistoryFiles(second)).toEqual([join(second, 'history.txt')]);
  });

  it('follows the latest link in a store with several tests, and fails without it', async () => {
    const ambiguityError =
      /contains 2 tests and no "latest" link\. Specify a test, such as .*20260802T/;
    await expect(findHistoryFiles(store)).rejects.toThrow(ambiguityError);
    symlinkSync(join('etcd', '20260801T100000.000Z'), join(store, 'latest'), 'junction');
    const file = join(store, 'etcd', '20260801T100000.000Z', 'history.edn');
    expect(await findHistoryFiles(store)).toEqual([file]);
    rmSync(join(store, 'latest'));
    symlinkSync('gone', join(store, 'latest'), 'junction');
    await expect(findHistoryFiles(store)).rejects.toThrow(ambiguityError);
  });

  it('explains how to export a history when only test.jepsen exists', async () => {
    const killed = join(store, 'killed', '20260803T100000.000Z');
    await expect(findHistoryFiles(killed)).rejects.toThrow(
      '(jepsen.store/write-history! (jepsen.store/latest))',
    );
    createFile('empty', 'notes');
    await expect(findHistoryFiles(join(store, 'empty'))).rejects.toThrow(
      'no history.edn, history.txt',
    );
  });
});
