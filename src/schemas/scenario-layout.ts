// Writes scenario files in a readable, canonical layout.

import type { Scenario } from '../lab/scenario/scenario.ts';

/** Lists that are written with one element per line. */
const MULTILINE_LISTS: ReadonlySet<string> = new Set([
  'clients',
  'operations',
  'faults',
  'overrides',
]);

function isMultiline(key: string, value: unknown): boolean {
  if (Array.isArray(value)) return MULTILINE_LISTS.has(key) && value.length > 0;
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([name, member]) => isMultiline(name, member));
}

/** Formats a value as single-line JSON with spaces after separators. */
function formatInline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatInline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const members = Object.entries(value).map(
    ([key, member]) => `${JSON.stringify(key)}: ${formatInline(member)}`,
  );
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`;
}

function formatMultiline(value: object, indent: string): string {
  const innerIndent = `${indent}  `;
  const lines = Object.entries(value).map(([key, member]: [string, unknown]) => {
    const name = Array.isArray(value) ? '' : `"${key}": `;
    return innerIndent + name + formatValue(key, member, innerIndent);
  });
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  return `${String(open)}\n${lines.join(',\n')}\n${indent}${String(close)}`;
}

function formatValue(key: string, value: unknown, indent: string): string {
  const isRoot = indent === '';
  return (isMultiline(key, value) || isRoot) && typeof value === 'object' && value !== null
    ? formatMultiline(value, indent)
    : formatInline(value);
}

/** Formats a scenario with one line per operation, fault and override. */
export const layOutScenario = (scenario: Scenario): string => `${formatValue('', scenario, '')}\n`;
