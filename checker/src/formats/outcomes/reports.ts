/** Extracts the texts that report an outcome from the cells of a row or the fields of an event. */

import { formatEdn, isList, nameOf } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import { roleOf } from './spellings.ts';
import type { Report, Role } from './spellings.ts';

const ERROR_PART = /^(?:name|type|code|status|message|msg|text|err|error|details|cause)$/i;

/** Returns a report for a cell, or for each part of a structured error. */
export function toReports(role: Role, cell: Edn): Report[] {
  if (cell === null || typeof cell !== 'object') return [[role, String(cell ?? '')]];
  if (isList(cell)) return cell.flatMap((part) => toReports(role, part));
  if (cell.kind === 'keyword') return [[role, cell.name]];
  const entries = cell.kind === 'map' ? cell.entries : [];
  const parts = entries.filter(
    (part, index) => part && index % 2 === 1 && ERROR_PART.test(nameOf(entries[index - 1]) ?? ''),
  );
  return parts.length > 0 ? toReports(role, parts) : [[role, formatEdn(cell)]];
}

export type RoleCache = (name: string) => Role | null;

/** Returns a `roleOf` that examines each name once. */
export function newRoleCache(): RoleCache {
  const roles = new Map<string, Role | null>();
  return (name) => {
    let role = roles.get(name);
    if (role === undefined) roles.set(name, (role = roleOf(name) ?? null));
    return role;
  };
}
