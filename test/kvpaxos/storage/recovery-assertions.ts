// Assertions for recovery from a damaged disk. Recovery may lose data if it reports the loss, but
// it must never lose data silently or return wrong data.

import { expect } from 'vitest';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { Recovery } from '../../../src/kvpaxos/storage/disk.ts';
import type { StoredData } from '../../../src/kvpaxos/storage/simulated-contents.ts';

function isSame(left: unknown, right: unknown): boolean {
  return JSON.stringify(left) === JSON.stringify(right);
}

/**
 * Returns whether every written record was either recovered intact or reported as a lost
 * acceptance.
 */
export function isSameOrLost(
  written: readonly RecoveredRecord[],
  { contents, findings }: Pick<Recovery, 'contents' | 'findings'>,
): boolean {
  const reportedLosses = findings.flatMap((finding) =>
    finding.kind === 'lost' ? [finding.record] : [],
  );
  const { records } = contents;
  return (
    records.length === written.length &&
    records.every((record, index) => {
      const original = written[index];
      if (record.kind !== 'lost-acceptance') return isSame(record, original);
      const { slot, ballot } = record;
      const isReported = reportedLosses.some((loss) => isSame(loss, record));
      return (
        original?.kind === 'acceptance' &&
        isReported &&
        isSame([slot, ballot], [original.slot, original.ballot])
      );
    })
  );
}

/** Asserts that recovery returned all of the synced data, or reported the data that it lost. */
export function expectRecoveredOrReported(
  { segment, snapshots, compactedTo }: StoredData,
  recovery: Recovery,
  { mayCutLastWrite = false } = {},
): void {
  const { contents, findings } = recovery;
  if (contents.isDoubtful) {
    expect(findings).not.toEqual([]);
    return;
  }
  const writes = segment?.writes.map(({ records }) => records) ?? [];
  if (!isSameOrLost(writes.flat(), recovery)) {
    expect(mayCutLastWrite).toBe(true);
    expect(isSameOrLost(writes.slice(0, -1).flat(), recovery)).toBe(true);
    expect(findings.map(({ kind }) => kind)).toContain('torn');
  }
  expect(contents.compactedTo).toBe(compactedTo);
  const damaged = findings.filter(({ kind }) => kind === 'snapshot-damaged').length;
  expect(contents.snapshot).toEqual(snapshots[damaged]?.snapshot ?? null);
}
