// Lists the entry points of a built checkout, from the `exports` of its two packages.

import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';

/** Maps every import specifier to its declaration file. Aliases share a file. */
export function declarationFiles(checkout) {
  const entries = ['checker', '.'].flatMap((folder) => {
    const manifest = JSON.parse(readFileSync(resolve(checkout, folder, 'package.json'), 'utf8'));
    return Object.entries(manifest.exports)
      .filter(([, target]) => target.types !== undefined)
      .map(([path, { types }]) => [
        posix.join(manifest.name, path),
        resolve(checkout, folder, types),
      ]);
  });
  return new Map(entries);
}

/** Omits the `linlab/porcupine` aliases and the vitest matcher, which exports no names. */
export function entryPoints(checkout) {
  const entries = [...declarationFiles(checkout)];
  return new Map(entries.filter(([entry]) => !/^linlab\/porcupine|\/vitest$/.test(entry)));
}

/** Converts an import specifier to a file name without an extension. */
export const fileOf = (entry) => entry.replace('/', '-');
