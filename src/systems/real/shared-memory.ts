// Removes the System V shared memory that killed programs, such as PostgreSQL, leave behind.

import { captureOutput } from '../../doctor/programs.ts';
import { readProc } from '../../platform/proc.ts';

export interface Segment {
  readonly id: number;
  readonly creator: number;
  readonly attachments: number;
  /** The time of the segment's last change, in seconds since the Unix epoch. */
  readonly changedAt: number;
}

function listSegments(): Segment[] {
  const rows = readProc('sysvipc/shm').split('\n').slice(1, -1);
  return rows.map((row) => {
    const fields = row.trim().split(/\s+/).map(Number);
    const [, id = -1, , , creator = -1, , attachments = 1] = fields;
    return { id, creator, attachments, changedAt: fields[13] ?? 0 };
  });
}

/**
 * Lists the shared memory segments that the given processes created. Segments older than `sinceMs`
 * are skipped, because they belong to earlier processes with the same PIDs.
 */
export function segmentsCreatedBy(pids: readonly number[], sinceMs: number): Segment[] {
  return listSegments().filter(
    ({ creator, changedAt }) => pids.includes(creator) && changedAt >= Math.floor(sinceMs / 1000),
  );
}

/** Removes the given segments if they still exist and no process is attached to them. */
export async function removeSegments(segments: readonly Segment[]): Promise<void> {
  for (const { id, creator, attachments } of listSegments()) {
    const isOwn = segments.some((segment) => segment.id === id && segment.creator === creator);
    if (isOwn && attachments === 0) await captureOutput('ipcrm', '-m', String(id)).catch(() => '');
  }
}
