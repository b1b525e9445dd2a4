// Finds a system's rules among the exports of its module. Generated worker entry points import this
// file by name.

import type { ProtocolRules } from '../protocol-rules.ts';
import { isRecord } from './json.ts';

function isSystem(value: unknown, name: string): value is { readonly code: ProtocolRules } {
  return isRecord(value) && value['name'] === name && isRecord(value['code']);
}

/** Returns the rules of the named system, which the module may export directly or in an array. */
export function findRules(
  moduleExports: Readonly<Record<string, unknown>>,
  name: string,
): ProtocolRules {
  for (const value of Object.values(moduleExports).flat()) {
    if (isSystem(value, name)) return value.code;
  }
  throw new Error(`the module exports no system named ${name}`);
}
