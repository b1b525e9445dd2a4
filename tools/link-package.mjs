// Gives a checkout the entries that an installation of linlab has in node_modules. npm removes them
// whenever it changes that directory, and then runs this script.

import { rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { manifestOf, writeFile } from '../checker/tools/build-steps.mjs';

const root = resolve(import.meta.dirname, '..');

// The manual names its examples by a path below this link.
const link = join(root, 'node_modules/linlab');
rmSync(link, { recursive: true, force: true });
symlinkSync('..', link, 'junction');

// `npx` falls back to these programs if it has cached the checkout with an earlier `bin` field.
for (const [name, file] of Object.entries(manifestOf(root).bin)) {
  const program = join(root, 'node_modules/.bin', name);
  // The workspace may have put a link here, whose target must not be overwritten.
  rmSync(program, { force: true });
  writeFile(program, `#!/usr/bin/env node\nimport('../../${file}');\n`);
}
