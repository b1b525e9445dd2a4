// `kvpaxos maelstrom` runs one replica as a Maelstrom node that communicates over standard input
// and output.

import { createInterface } from 'node:readline';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { CliError } from '../../runner/errors.ts';
import { STORE_EXIT } from './exit-codes.ts';
import { examples } from '../arguments/help.ts';
import type { StoreContext } from './context.ts';

interface MaelstromFlags {
  readonly dir?: string;
}

async function runMaelstromNode({ io }: StoreContext, { dir }: MaelstromFlags): Promise<void> {
  const { MaelstromNode } = await import('../../kvpaxos/runtime/maelstrom/node.ts');
  const lines = createInterface({ input: process.stdin });
  let problem: string | null = null;
  const node = new MaelstromNode({
    dir: dir === undefined ? null : resolve(io.cwd, dir),
    writeLine: (line) => void io.stdout.write(`${line}\n`),
    onFatalError(reason) {
      problem = reason;
      lines.close();
    },
  });
  lines.on('line', (line) => node.handleLine(line));
  await new Promise((onClose) => lines.once('close', onClose));
  await node.stop();
  if (problem !== null) throw new CliError('halted', problem, null, STORE_EXIT.internal);
}

export function addMaelstrom(program: Command, context: StoreContext): void {
  program
    .command('maelstrom')
    .description('run one replica as a Maelstrom node (lin-kv workload) on stdin and stdout')
    .option(
      '--dir <dir>',
      'persist data in this directory so that it survives a kill; empty the directory before each test (default: keep data in memory)',
    )
    .addHelpText(
      'after',
      examples(
        'linlab maelstrom -w lin-kv --bin node_modules/.bin/kvpaxos -- maelstrom',
        'maelstrom test -w lin-kv --bin node_modules/.bin/kvpaxos -- maelstrom',
      ),
    )
    .action((flags: MaelstromFlags) => runMaelstromNode(context, flags));
}
