/** Reads the files of a listed directory as rows. */

import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Row } from '../../engine/changes.ts';
import type { Source } from './store.ts';
import { parseCell } from './store.ts';

export function fileSources(path: string): Source[] {
  const isFile = (name: string): boolean =>
    statSync(join(path, name), { throwIfNoEntry: false })?.isFile() === true;
  const read = (name: string): Row[] => {
    const value = parseCell(readFileSync(join(path, name), 'latin1'));
    const items = typeof value === 'string' ? value.split('\n').map(parseCell) : [value];
    return items.map((item) => ({ value: item }));
  };
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter(isFile)
    .map((name) => ({
      id: name,
      name: name.replaceAll(sep, '/'),
      isTable: false,
      read: async () => (isFile(name) ? read(name) : []),
    }));
}
