// Arguments, flags and help for `linlab check`. Its implementation is imported on demand.

import type { Command } from 'commander';
import { addCheckFlags } from 'linlab/porcupine/internal/flags';
import type { HistoryFlags } from '../history/history-input.ts';
import type { Context } from '../io/context.ts';
import { clientsFlag, describeDefault, guaranteeFlag, jsonFlag } from './flags.ts';
import { examples } from './help.ts';

export function addHistoryCommands(program: Command, context: Context): void {
  addCheckFlags(program.commandsGroup('Histories:').command('check'))
    .alias('recheck')
    .description(
      'check histories as porcupine-ts does, or a saved run without its system; also called recheck',
    )
    .addOption(describeDefault(guaranteeFlag(), 'those of a saved run, or linearizable'))
    .addOption(clientsFlag())
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'linlab check history.edn --model cas-register',
        'linlab check run.json --guarantee sequential',
      ),
    )
    .action(async (files: string[], flags: HistoryFlags) => {
      const { checkCommand } = await import('../commands/check.ts');
      await checkCommand(context, files, flags);
    });
}
