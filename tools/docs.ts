// Writes the generated API and CLI reference, and the saved results of the known-bugs benchmark.
// Usage: npm run tool -- docs

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeResultFiles } from '../bench/known-bugs/page.ts';
import { ROOT } from './reference/entry-points.ts';
import { readApi } from './reference/api-model.ts';
import { GENERATED_DIRECTORIES, referencePages } from './reference/pages.ts';

const pages = referencePages(await readApi());
for (const directory of GENERATED_DIRECTORIES) {
  rmSync(join(ROOT, directory), { recursive: true, force: true });
}
for (const [path, text] of pages) {
  mkdirSync(dirname(join(ROOT, path)), { recursive: true });
  writeFileSync(join(ROOT, path), text);
}
writeResultFiles();
console.log(`Wrote ${String(pages.size)} pages.`);
