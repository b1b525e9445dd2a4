// The problems that disk recovery can detect. Recovery reports a finding whenever it drops or
// repairs data. Findings serve operators, coverage points and tests; the replica sees only
// `DiskContents`.

import type { DurableRecord, LostAcceptance } from '../protocol/record.ts';
import type { Slot } from '../protocol/ids.ts';
import { formatBallot } from '../protocol/ballot.ts';
import { unreachable } from '../../base/assert.ts';

/**
 * A problem detected during recovery. Record sequence numbers start at 1 and increase over the
 * disk's lifetime.
 */
export type RecoveryFinding =
  /** The last write reached the disk only partly and was discarded. Normal after a crash. */
  | { readonly kind: 'torn'; readonly segment: number; readonly sector: number }
  /**
   * A write is missing, and later unsynced writes that reached the disk were discarded. Normal
   * after a crash.
   */
  | { readonly kind: 'hole'; readonly sequence: number; readonly dropped: number }
  /**
   * A damaged record was fully restored from its identifier, a summary stored in another sector.
   */
  | { readonly kind: 'restored'; readonly sequence: number; readonly record: DurableRecord }
  /**
   * An acceptance record is damaged. Its summary in another sector provides the slot and ballot,
   * but not the command.
   */
  | { readonly kind: 'lost'; readonly sequence: number; readonly record: LostAcceptance }
  /**
   * A sector of identifiers (redundant record summaries) is damaged, but the records themselves are
   * intact.
   */
  | { readonly kind: 'identifiers'; readonly segment: number; readonly sector: number }
  /**
   * The records of the last write are intact, but the redundant summaries that follow them are
   * invalid. Normal after a crash.
   */
  | { readonly kind: 'half-written'; readonly segment: number; readonly sector: number }
  /** One of the manifest's two copies is damaged, so the other was used. */
  | { readonly kind: 'manifest-copy'; readonly copy: number }
  | { readonly kind: 'segment-copy'; readonly segment: number; readonly copy: number }
  | { readonly kind: 'snapshot-damaged'; readonly snapshot: number; readonly slot: Slot }
  /** Sectors past the end of the log are unreadable or truncated. */
  | {
      readonly kind: 'unreadable';
      readonly segment: number;
      readonly sector: number;
      readonly count: number;
    }
  // The remaining kinds indicate possible data loss: synced data is missing and cannot be identified.
  | { readonly kind: 'manifest-lost' }
  | { readonly kind: 'segment-lost'; readonly segment: number }
  /** The log ends at unreadable or truncated sectors, which may have held more records. */
  | { readonly kind: 'end-lost'; readonly segment: number; readonly sector: number }
  /** The synced records with sequence numbers `from` to `to`, inclusive, are missing. */
  | { readonly kind: 'missing'; readonly from: number; readonly to: number }
  /** An earlier recovery detected possible data loss, and the log has not been rewritten since. */
  | { readonly kind: 'in-doubt' };

export type RecoveryFindingKind = RecoveryFinding['kind'];

const DATA_LOSS_KINDS: readonly RecoveryFindingKind[] = [
  'manifest-lost',
  'segment-lost',
  'end-lost',
  'missing',
  'in-doubt',
];

/**
 * Returns whether a finding means that the replica's promises and acceptances can no longer be
 * determined.
 */
export function isPossibleDataLoss({ kind }: RecoveryFinding): boolean {
  return DATA_LOSS_KINDS.includes(kind);
}

const NORMAL_CRASH_KINDS: readonly RecoveryFindingKind[] = ['torn', 'hole', 'half-written'];

/**
 * Returns whether data was lost or damaged after it was synced. False for the normal results of a
 * crash.
 */
export function isDamage({ kind }: RecoveryFinding): boolean {
  return !NORMAL_CRASH_KINDS.includes(kind);
}

/** Returns a short description of a record. */
export function describeDiskRecord(record: DurableRecord | LostAcceptance): string {
  switch (record.kind) {
    case 'identity':
      return `identity of replica ${String(record.replica)}, generation ${String(record.life)}`;
    case 'promise':
      return `promise of ${formatBallot(record.ballot)}`;
    case 'acceptance':
    case 'lost-acceptance':
      return `acceptance of ${formatBallot(record.ballot)} at slot ${String(record.slot)}`;
  }
  return unreachable(record);
}

/** Returns a one-line description of a finding. */
export function describeRecoveryFinding(finding: RecoveryFinding): string {
  switch (finding.kind) {
    case 'torn':
      return `segment ${String(finding.segment)}: discarded a torn write at sector ${String(finding.sector)} (normal after a crash)`;
    case 'hole':
      return `record ${String(finding.sequence)} was never synced; discarded ${String(finding.dropped)} unsynced records after it (normal after a crash)`;
    case 'restored':
      return `record ${String(finding.sequence)} damaged; restored from its identifier: ${describeDiskRecord(finding.record)}`;
    case 'lost':
      return `record ${String(finding.sequence)} damaged: ${describeDiskRecord(finding.record)}; its command must be fetched from peers`;
    case 'identifiers':
      return `segment ${String(finding.segment)}: the identifiers in sector ${String(finding.sector)} are damaged, but their records are intact`;
    case 'half-written':
      return `segment ${String(finding.segment)}: the identifiers in sector ${String(finding.sector)} were not written, but their records are intact (normal after a crash)`;
    case 'manifest-copy':
      return `copy ${String(finding.copy)} of the manifest is damaged; the other copy is intact`;
    case 'segment-copy':
      return `segment ${String(finding.segment)}: copy ${String(finding.copy)} of the header is damaged; the other copy is intact`;
    case 'snapshot-damaged':
      return `snapshot ${String(finding.snapshot)} (slots below ${String(finding.slot)}) is damaged`;
    case 'unreadable':
      return `segment ${String(finding.segment)}: ${String(finding.count)} sectors past the end of the log are unreadable, starting at sector ${String(finding.sector)}`;
    case 'manifest-lost':
      return 'both copies of the manifest are damaged or missing: possible data loss';
    case 'segment-lost':
      return `segment ${String(finding.segment)} is unreadable or missing: possible data loss`;
    case 'end-lost':
      return `segment ${String(finding.segment)} is unreadable from sector ${String(finding.sector)}, where the log may have continued: possible data loss`;
    case 'missing':
      return `records ${String(finding.from)} to ${String(finding.to)} were synced but are missing: possible data loss`;
    case 'in-doubt':
      return 'an earlier recovery detected possible data loss; this warning remains until the log is rewritten';
  }
  return unreachable(finding);
}
