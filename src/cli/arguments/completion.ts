// `linlab completion` prints shell completion scripts. The scripts call the hidden `complete`
// command.

import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import completions from '@bomb.sh/tab/commander';
import type { Command } from 'commander';
import { printable } from 'linlab/porcupine/internal/text';
import type { SystemSummary } from '../../builtin/systems.ts';
import type { Context } from '../io/context.ts';
import { examples } from './help.ts';
import type { Io } from '../io/io.ts';

const FILES_MAX = 200;

/** Accepts JSON and YAML file names, except names that a terminal cannot display safely. */
const isCompletable = (name: string): boolean =>
  /\.(json|ya?ml)$/.test(name) && !name.includes('\n') && printable(name) === name;

/** Lists the JSON and YAML files in the working directory and under `scenarios` and `reports`. */
function listInputFiles(io: Io): string[] {
  const paths: string[] = [];
  const visit = (folder: string, depth: number): void => {
    let entries;
    try {
      entries = readdirSync(resolve(io.cwd, folder), { withFileTypes: true });
    } catch {
      return;
    }
    for (const entry of entries) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && depth > 0) visit(path, depth - 1);
      else if (isCompletable(entry.name) && paths.length < FILES_MAX) paths.push(path);
    }
  };
  visit('.', 0);
  for (const folder of ['scenarios', 'reports']) visit(folder, 3);
  return paths;
}

/** Adds the `completion` command. It completes only the commands that `program` already has. */
export function addCompletion(program: Command, { io }: Context): void {
  const root = completions(program, { completionCommandName: 'completion' });
  let systems: readonly SystemSummary[] = [];
  for (const command of program.commands) {
    if (command.name() === 'completion') {
      command
        .description('print a shell completion script')
        .addHelpText('after', examples('source <(linlab completion bash)'));
    }
    // Load the system names only when a completion script calls the hidden `complete` command.
    if (command.name() !== 'complete') continue;
    command.hook('preAction', async () => {
      systems = (await import('../../builtin/systems.ts')).BUILT_IN_SYSTEMS;
    });
  }
  for (const command of root.commands.values()) {
    const system = command.options.get('system');
    if (system !== undefined) {
      system.handler = (complete) => {
        for (const { name, description } of systems) complete(name, description);
      };
    }
    for (const [name, argument] of command.arguments) {
      if (!name.includes('file')) continue;
      argument.handler = (complete) => {
        for (const file of listInputFiles(io)) complete(file, '');
      };
    }
  }
}
