// Formats the states that violate an invariant as a table, with a column for each field.

import { inspect } from 'node:util';
import type { StateTable } from '../../lab/run/observations.ts';

/** A state, with the name of its node or its time. */
export type NamedState = readonly [name: string, state: unknown];

const CELL_MAX = 56;
/** A shortened cell starts this far before the first difference in its column. */
const CONTEXT = 16;

const WHOLE = {
  depth: 6,
  breakLength: Infinity,
  compact: true,
  maxArrayLength: 10_000,
  maxStringLength: 100_000,
};

/** Returns the fields of a record. Any other state is one field. */
export function entriesOf(state: unknown): (readonly [name: string, value: unknown])[] {
  const isRecord =
    typeof state === 'object' &&
    state !== null &&
    !(Symbol.iterator in state) &&
    Object.keys(state).length > 0;
  return isRecord ? Object.entries(state) : [['value', state]];
}

/** Long values, such as logs, often differ only near their end. */
function excerptsOf(texts: readonly string[]): string[] {
  const present = texts.filter((text) => text !== '');
  const [first = ''] = present;
  let common = 0;
  while (common < first.length && present.every((text) => text[common] === first[common])) common++;
  const isLong = present.some(({ length }) => length > CELL_MAX);
  const differs = present.some((text) => text !== first);
  const start = isLong && differs ? Math.max(0, common - CONTEXT) : 0;
  return texts.map((text) => {
    const excerpt = text.slice(start, start + CELL_MAX);
    return `${start > 0 && text !== '' ? '…' : ''}${excerpt}${text.length > start + CELL_MAX ? '…' : ''}`;
  });
}

export function tabulate(summary: string, states: readonly NamedState[]): StateTable {
  const fields = states.map(
    ([, state]) => new Map(entriesOf(state).map(([name, value]) => [name, inspect(value, WHOLE)])),
  );
  const names = [...new Set(fields.flatMap((row) => [...row.keys()]))];
  const texts = names.map((name) => fields.map((row) => row.get(name) ?? ''));
  const excerpts = texts.map(excerptsOf);
  return {
    summary,
    columns: names.map((name, column) => ({ name, differs: new Set(texts[column]).size > 1 })),
    rows: states.map(([name], row) => ({
      name,
      cells: excerpts.map((column) => column[row] ?? ''),
    })),
  };
}
