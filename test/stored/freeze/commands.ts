// Usage: node --import tsx -C @linlab/source commands.ts CHECKOUT OUT
// Writes the commands, arguments and flags of a built checkout to OUT/commands.json.

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildCommandTree } from '../command-tree.ts';
import type { Context } from '../../../src/cli/io/context.ts';
import type { newProgram } from '../../../src/cli/main.ts';
import type { newStoreProgram } from '../../../src/cli/store/program.ts';

const [checkout = '', out = ''] = process.argv.slice(2);
const cli = resolve(checkout, 'src/cli');
const linlab = (await import(join(cli, 'main.ts'))) as { newProgram: typeof newProgram };
const kvpaxos = (await import(join(cli, 'store/program.ts'))) as {
  newStoreProgram: typeof newStoreProgram;
};
// No command runs, so a stub context is enough.
const stubContext = { io: {}, setExitCode: () => undefined } as unknown as Context;
const trees = [linlab.newProgram(stubContext), kvpaxos.newStoreProgram(stubContext)].map(
  buildCommandTree,
);
writeFileSync(join(out, 'commands.json'), JSON.stringify(trees));
