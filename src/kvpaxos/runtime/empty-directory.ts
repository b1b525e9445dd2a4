// Detects an unused data directory. A missing or unreadable directory counts as empty.

import { readdirSync } from 'node:fs';

export function isEmptyDirectory(dir: string): boolean {
  try {
    return readdirSync(dir).length === 0;
  } catch {
    return true;
  }
}
