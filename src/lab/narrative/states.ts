// Describes the rare changes in the state that a cluster's `state` option returns.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import type { RunRecord } from '../run/record.ts';
import type { RunEvent } from './events.ts';
import { nodeName } from './names.ts';

/** A story has room for this many samples. The fields that change least often get them. */
const CHANGES_MAX = 12;
const VALUE_MAX = 24;

interface Change {
  readonly sample: number;
  readonly text: string;
}

/** Returns the changes of each field with short values. A field keeps its value while its node is down. */
function changesByField({ stateChanges = [] }: RunRecord): Change[][] {
  const values = new Map<string, string>();
  const changes = new Map<string, Change[]>();
  for (const [sample, { replica, fields }] of stateChanges.entries())
    for (const [name, value] of Object.entries(fields)) {
      if (value === null) continue;
      const key = `${String(replica)} ${name}`;
      const before = values.get(key) ?? value;
      values.set(key, value);
      if (before === value || Math.max(before.length, value.length) > VALUE_MAX) continue;
      const change = { sample, text: `${name} ${before} → ${value}` };
      if (!changes.get(name)?.push(change)) changes.set(name, [change]);
    }
  return [...changes.values()];
}

export function stateEvents(record: RunRecord): RunEvent[] {
  const { stateChanges = [], nodeNames, judgement } = record;
  if (nodeNames === undefined || judgement.verdict !== 'violation') return [];
  const shown: Change[] = [];
  for (const changes of changesByField(record).sort((left, right) => left.length - right.length))
    if (new Set([...shown, ...changes].map(({ sample }) => sample)).size <= CHANGES_MAX)
      shown.push(...changes);
  return stateChanges.flatMap(({ atMs, replica }, sample) => {
    const texts = shown.flatMap((change) => (change.sample === sample ? change.text : []));
    const text = escapeInvisible(
      `a sample of ${nodeName(record, replica)} shows ${texts.join(', ')}`,
    );
    return texts.length === 0 ? [] : { kind: 'other', atMs, text, isFailure: false };
  });
}
