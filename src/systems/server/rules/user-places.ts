// Finds the user's own code in a stack trace.

import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const POSITION = /^\s+at (?:.*? \((?=.*\)$)|async )?(.+):(\d+):\d+\)?$/;

/** A linked copy of linlab is outside `node_modules`. */
const OWN_FOLDERS = ['src/', 'dist/', 'checker/'].map((name) =>
  fileURLToPath(new URL(`../../../../${name}`, import.meta.url)),
);

/** Returns the `file:line` of one frame, or null if the frame belongs to Node.js, a package or linlab. */
export function userPlaceOf(frame: string): string | null {
  const [, source, line = ''] = POSITION.exec(frame) ?? [];
  if (source === undefined || /^node:|node_modules/.test(source)) return null;
  const file = source.startsWith('file:') ? fileURLToPath(source) : source;
  const isOwn = OWN_FOLDERS.some((folder) => !relative(folder, file).startsWith('..'));
  return isOwn ? null : `${relative('.', file)}:${line}`;
}

/** Lists the user's lines in a stack trace, innermost first. */
export const userPlacesIn = (stack: string): string[] => [
  ...new Set(stack.split('\n').flatMap((frame) => userPlaceOf(frame) ?? [])),
];
