/**
 * Parses the EDN histories of Jepsen, Knossos and Maelstrom. Events are maps, either at the top
 * level or inside vectors or lists. The `kv-text` format from course labs uses the same maps with
 * an added `:key`.
 *
 * Source: Jepsen's history format, and knossos.model for the meaning of a nil result.
 */

import { keyword, streamMaps } from '../syntax/edn-reader.ts';
import { formatEdn, nameOf } from '../syntax/edn.ts';
import type { Edn, EdnMap } from '../syntax/edn.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newRoleCache, toReports } from '../outcomes/reports.ts';
import type { RoleCache } from '../outcomes/reports.ts';
import type { TextWindow } from '../syntax/text-window.ts';
import { FIELDS } from './fields.ts';
import type { Field, Fields, LocatedFields } from './fields.ts';

const FIELD_BY_KEY = new Map<Edn | undefined, Field>(
  FIELDS.flatMap((name) => [
    [keyword(name), name],
    [name, name],
  ]),
);

export function* readEdnEvents(window: TextWindow): Generator<LocatedFields> {
  const roleOf = newRoleCache();
  for (const map of streamMaps(window, 'an event map'))
    yield [window.offset + map.at, extractFields(window.part, map, roleOf)];
}

/** Whether the first event in `text` has a `:key` field. */
export function hasKeys(text: string): boolean {
  const first = text.indexOf('{');
  const end = text.indexOf('}', first);
  return first >= 0 && /:key[\s,]/.test(text.slice(first, end < 0 ? undefined : end));
}

function extractFields(source: Source, { entries, at: offset }: EdnMap, roleOf: RoleCache): Fields {
  const fields: Fields = {
    process: undefined,
    type: undefined,
    f: undefined,
    key: undefined,
    value: undefined,
    error: undefined,
    time: undefined,
    index: undefined,
    'final?': undefined,
    reports: undefined,
    ignored: undefined,
  };
  for (let i = 0; i < entries.length; i += 2) {
    const name = FIELD_BY_KEY.get(entries[i]);
    if (name === undefined) {
      const other = nameOf(entries[i]) ?? formatEdn(entries[i] ?? null);
      const role = roleOf(other);
      const value = entries[i + 1] ?? null;
      if (role === null) (fields.ignored ??= new Map()).set(other, value);
      else (fields.reports ??= []).push(...toReports(role, value));
      continue;
    }
    if (fields[name] !== undefined)
      throw errorAt(source, offset, `duplicate :${name}`, 'each field at most once');
    fields[name] = entries[i + 1] ?? null;
  }
  return fields;
}
