// Formats the files of a disk and the result of recovering them, for `kvpaxos inspect`.

import type { ScannedWrite } from './scan-writes.ts';
import { scanWrites } from './scan-writes.ts';
import { describeRecoveryFinding, describeDiskRecord } from './finding.ts';
import type { DiskImage, ImageRecovery } from './recover.ts';
import { recoverImage } from './recover.ts';
import type { Sectors } from './sectors.ts';
import { SECTOR } from './sectors.ts';
import { HEADER_COPIES, readSegmentHeader } from './segment.ts';
import { readSnapshot } from './snapshot-file.ts';

const text = String;

function describeUnreadable({ unreadable }: Sectors): string[] {
  const sectors = [...unreadable].join(', ');
  return sectors === '' ? [] : [`  cannot be read: sectors ${sectors}`];
}

function describeManifest({ manifest }: ImageRecovery): string[] {
  if (manifest === null) return ['manifest: no intact copy'];
  const { owner, generation, first, last, snapshots, compactedTo, isDoubtful } = manifest;
  const snapshotLabels = snapshots.map(({ id, slot }) => `${text(id)} (slots below ${text(slot)})`);
  const ownerLabel =
    owner === null
      ? 'no owner recorded'
      : `replica ${text(owner.replica)} of cluster ${owner.cluster}`;
  return [
    `manifest: ${ownerLabel}`,
    `  revision ${text(generation)}${isDoubtful ? ', possible data loss' : ''}`,
    `  log in segments ${text(first)} to ${text(last)}, with all acceptances from slot ${text(compactedTo)} on`,
    `  snapshots ${snapshotLabels.length === 0 ? 'none' : snapshotLabels.join(', previous ')}`,
  ];
}

function describeWrite({ head, records, badSectors }: ScannedWrite): string[] {
  const last = head.sequence + head.count - 1;
  const synced = `synced through record ${text(head.syncedUpTo)}`;
  const lines = [
    `  sector ${text(head.start)}: records ${text(head.sequence)} to ${text(last)}, ${synced}`,
  ];
  for (const [index, entry] of records.entries()) {
    const prefix = `    ${text(head.sequence + index)} `;
    if (entry === null) lines.push(`${prefix}record and identifier are both damaged`);
    else
      lines.push(
        prefix + describeDiskRecord(entry.record) + (entry.isFromIdentifier ? ' (damaged)' : ''),
      );
  }
  for (const sector of badSectors) lines.push(`    no identifiers in sector ${text(sector)}`);
  return lines;
}

function describeSegment(id: number, sectors: Sectors): string[] {
  const { bytes } = sectors;
  const header = readSegmentHeader(sectors, id)?.header;
  const size = `segment ${text(id)}: ${text(bytes.length / SECTOR)} sectors`;
  const unreadable = describeUnreadable(sectors);
  if (header === undefined) return [`${size}, no intact header`, ...unreadable];
  const scan = scanWrites(bytes, HEADER_COPIES, header);
  const position = header.isFirst ? 'begins the log' : 'continues the log';
  const garbage = scan.garbageAt;
  return [
    `${size}, ${position} after record ${text(header.base)}`,
    ...unreadable,
    ...scan.writes.flatMap(describeWrite),
    ...(garbage === null ? [] : [`  sector ${text(garbage)}: incomplete write`]),
  ];
}

function describeSnapshot(id: number, sectors: Sectors): string[] {
  const header = readSnapshot(sectors, id)?.header;
  const unreadable = describeUnreadable(sectors);
  if (header === undefined) return [`snapshot ${text(id)}: damaged`, ...unreadable];
  const { slot, chunks, configuration } = header;
  const summary = `covers the slots below ${text(slot)}, ${text(chunks)} ${chunks === 1 ? 'chunk' : 'chunks'}`;
  return [`snapshot ${text(id)}: ${summary}, configuration ${text(configuration.number)}`];
}

function describeRecovery({ contents, findings }: ImageRecovery): string[] {
  const { records, snapshot, isDoubtful } = contents;
  const state =
    snapshot === null ? 'no snapshot' : `snapshot of slot ${text(snapshot.header.slot)}`;
  const warning = isDoubtful
    ? '; IN DOUBT: synced data may be lost, so this replica must not vote in its current generation'
    : '';
  return [
    `recovery: ${text(records.length)} records, ${state}${warning}`,
    ...findings.map((finding) => `  ${describeRecoveryFinding(finding)}`),
  ];
}

/** Describes every file of a disk, followed by the result of recovery. */
export function describeImage(image: DiskImage): string[] {
  const recovery = recoverImage(image);
  const { segments, snapshots } = image;
  return [
    ...describeManifest(recovery),
    ...[...segments].flatMap(([id, sectors]) => describeSegment(id, sectors)),
    ...[...snapshots].flatMap(([id, sectors]) => describeSnapshot(id, sectors)),
    ...describeRecovery(recovery),
  ];
}
