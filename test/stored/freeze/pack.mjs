// Usage: node pack.mjs FROM TO
// Zips each directory in FROM into TO, and copies plain files unchanged.

import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { zipSync } from 'fflate';

const [from = '', to = ''] = process.argv.slice(2);

function filesIn(folder) {
  const entries = readdirSync(folder, { withFileTypes: true, recursive: true });
  const files = entries.filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path)]));
}

for (const entry of readdirSync(from, { withFileTypes: true })) {
  const path = join(from, entry.name);
  if (entry.isFile()) copyFileSync(path, join(to, entry.name));
  else writeFileSync(join(to, `${entry.name}.zip`), zipSync(filesIn(path), { level: 9 }));
}
