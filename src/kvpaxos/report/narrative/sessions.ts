// Describes the sessions that replicas remove, and the snapshots that they install.

import { pluralize } from '../../../base/numbers.ts';
import { replicaName } from './names.ts';
import type { ReplicaEntry } from './traces.ts';

const REMOVALS = [
  ['session-expired', 'expires'],
  ['session-evicted', 'evicts'],
] as const;

/** Describes a step's removals and adds them to `seen`, so that replicas that agree stay silent. */
export function describeSessionRemovals(seen: Set<string>, entry: ReplicaEntry): string[] {
  const lines: string[] = [];
  let marks: string[] = [];
  for (const effect of entry.effects) {
    if (effect.kind === 'mark') marks.push(effect.mark);
    if (effect.kind !== 'apply') continue;
    for (const [removal, verb] of REMOVALS) {
      const count = marks.filter((mark) => mark === removal).length;
      const text = `${verb} ${pluralize(count, 'session')} at slot ${String(effect.slot)}`;
      if (count === 0 || seen.has(text)) continue;
      seen.add(text);
      lines.push(`${replicaName(entry.replica)} ${text}`);
    }
    marks = [];
  }
  return lines;
}

/** Describes the contents of the snapshot that a step installs, such as `1 key and 2 sessions`. */
export function describeSnapshotContents({ effects }: ReplicaEntry): string | null {
  const chunks = effects.find((effect) => effect.kind === 'save-snapshot')?.snapshot.chunks;
  if (chunks === undefined) return null;
  const sessions = chunks.reduce((sum, chunk) => sum + chunk.sessions.length, 0);
  const keys = new Map(chunks.flatMap(({ entries }) => entries)).size;
  const keysText = pluralize(keys, 'key');
  const sessionsText = pluralize(sessions, 'session');
  return `${keys === 0 ? 'no keys' : keysText} and ${sessions === 0 ? 'no sessions' : sessionsText}`;
}
