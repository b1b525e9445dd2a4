// Arguments, flags and help for the commands that check histories. Each command's implementation is
// imported on demand.

import type { Command } from 'commander';
import { Option } from 'commander';
import { SPECS } from '../../schemas/specs.ts';
import type { CheckFlags } from '../commands/check.ts';
import type { Context } from '../io/context.ts';
import {
  checkBudgetFlag,
  clientsFlag,
  describeDefault,
  guaranteeFlag,
  jsonFlag,
  savedGuaranteeFlag,
} from './flags.ts';
import { examples } from './help.ts';
import type { HistoryFlags } from '../history/history-check.ts';

const strictFlag = (): Option =>
  new Option('--strict', 'for a pass, every operation type must complete and clients must overlap');

/** Repeats the checker's `MODEL_NAMES`, so that other commands do not load its parsers. */
const MODELS = [
  ...SPECS,
  ...'counter set setall queue stack pqueue mutex multi-register bank reentrant-mutex semaphore swap-register job lease'.split(
    ' ',
  ),
];

function addCheck(program: Command, context: Context): void {
  program
    .command('check')
    .description(
      'check a history recorded by any tool (linlab/history@1, or a format that porcupine-ts reads)',
    )
    .argument('<file>', 'history file, or - for standard input')
    .addOption(
      new Option(
        '--spec <name>',
        "sequential specification to check against (default: detected, but required for linlab's format)",
      ).choices(MODELS),
    )
    .addOption(
      new Option(
        '--nil <meaning>',
        'whether a read of nil in a Jepsen history means that no value exists or matches any value (default: both for registers in EDN or text format, otherwise absent)',
      ).choices(['absent', 'anything']),
    )
    .option(
      '--rename <old=new,...>',
      'map the operation names of the file, for example fetch=get,store=put',
    )
    .option(
      '--key <column,...>',
      'the columns or fields that form the key, for example tenant,key, or none',
    )
    .option(
      '--skip <name,...>',
      'leave out these operations or named processes, which do not access the data',
    )
    .addOption(
      new Option(
        '--returns <state>',
        'whether an update returns the new state, the old state, or something that is not checked (default: every meaning that fits the file)',
      ).choices(['new', 'old', 'ignored']),
    )
    .option('--initial <json>', 'the initial value of the object, or of every key')
    .option(
      '--outcomes <text=meaning,...>',
      'state what a status, error or flag of the file means: ok, missing, refused, fail or unknown',
    )
    .addOption(
      new Option(
        '--failures <use>',
        'whether a failed cas proves that its precondition was false (default: observed for etcd logs, otherwise both if its error may be an answer)',
      ).choices(['observed', 'ignored']),
    )
    .addOption(
      new Option(
        '--order <by>',
        'how to order the events of a Jepsen history; in a table, time lets a client overlap itself',
      ).choices(['lines', 'time', 'index']),
    )
    .option('--independent', 'check each key as an independent object (default: detected)')
    .option('--no-independent', 'check the history as one object')
    .addOption(describeDefault(guaranteeFlag(), 'linearizable'))
    .addOption(clientsFlag())
    .addOption(checkBudgetFlag())
    .addOption(strictFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab check history.edn --spec cas-register'))
    .action(async (file: string, flags: CheckFlags) => {
      const { checkCommand } = await import('../commands/check.ts');
      await checkCommand(context, file, flags);
    });
}

function addRecheck(program: Command, context: Context): void {
  program
    .command('recheck')
    .description('check a saved history or run record again without running the system')
    .argument('<file>', 'key-value history or run record, or - for standard input')
    .addOption(savedGuaranteeFlag())
    .addOption(clientsFlag())
    .addOption(checkBudgetFlag())
    .addOption(strictFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab recheck run.json --guarantee sequential'))
    .action(async (file: string, flags: HistoryFlags) => {
      const { recheckCommand } = await import('../commands/recheck.ts');
      await recheckCommand(context, file, flags);
    });
}

export function addHistoryCommands(program: Command, context: Context): void {
  program.commandsGroup('Histories:');
  addCheck(program, context);
  addRecheck(program, context);
}
