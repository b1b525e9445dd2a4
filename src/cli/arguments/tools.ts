// Arguments, flags and help for the commands that set up, diagnose and benchmark linlab. Each
// command's implementation is imported on demand.

import type { Command } from 'commander';
import { Argument, Option } from 'commander';
import type { MutantsFlags } from '../mutants/mutants.ts';
import type { Context } from '../io/context.ts';
import {
  casesFlag,
  isExplicit,
  jsonFlag,
  parseNames,
  replicasFlag,
  seedFlag,
  strategyFlag,
  trialsFlag,
} from './flags.ts';
import { examples } from './help.ts';
import { addCompletion } from './completion.ts';
import type { TemplateName } from './templates.ts';
import { TEMPLATES } from './templates.ts';

function addSystems(program: Command, context: Context): void {
  program
    .command('systems')
    .description('list the built-in systems that --system accepts')
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab systems'))
    .action(async (flags: { readonly json?: true }) => {
      const { systemsCommand } = await import('../mutants/systems.ts');
      systemsCommand(context, flags.json === true);
    });
}

function addInit(program: Command, context: Context): void {
  program
    .command('init')
    .description('create a runnable example system that you can adapt')
    .addArgument(
      new Argument('[kind]', 'the template; omit it for a description of each one').choices(
        Object.keys(TEMPLATES),
      ),
    )
    .addHelpText('after', examples('linlab init', 'linlab init cluster'))
    .action(async (kind: TemplateName | undefined) => {
      const { initCommand } = await import('../commands/init.ts');
      initCommand(context, kind);
    });
}

function addDoctor(program: Command, context: Context): void {
  program
    .command('doctor')
    .description("check this machine for linlab's requirements and suggest fixes")
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab doctor'))
    .action(async (flags: { readonly json?: true }) => {
      const { doctorCommand } = await import('../commands/doctor.ts');
      await doctorCommand(context, flags.json === true);
    });
}

function addMutants(program: Command, context: Context): void {
  program
    .command('mutants')
    .description(
      'run the mutation benchmark: measure how quickly each deliberate bug is caught and how far its failure shrinks',
    )
    .addOption(
      new Option(
        '--mutants <names>',
        'mutant names or FILE.ts modules, comma-separated (default: all mutants)',
      ).argParser(parseNames),
    )
    .addOption(
      new Option(
        '--correct-variants',
        'test the correct variants of the mutants instead; exit with code 1 on a false alarm',
      ).conflicts(['baseline', 'trials']),
    )
    .addOption(trialsFlag().default(5))
    .addOption(casesFlag('maximum number of test cases per search').default(2000))
    .addOption(seedFlag().default(1))
    .addOption(replicasFlag().default(3))
    .addOption(strategyFlag())
    .option(
      '--baseline <file>',
      'compare with results saved by --out; exit with code 1 on a regression',
    )
    .option('--out <file>', 'write the results to this file, in the format of --json')
    .option('--html <file>', 'write an HTML report with a chart of the results')
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'linlab mutants --mutants local-reads,no-dedup --trials 3',
        'linlab mutants --correct-variants',
      ),
    )
    .action(async (flags: MutantsFlags, command: Command) => {
      const { mutantsCommand } = await import('../mutants/mutants.ts');
      await mutantsCommand(context, flags, isExplicit(command, 'replicas'));
    });
}

/**
 * Must be called last, because shell completion covers only the commands that were added earlier.
 */
export function addToolCommands(program: Command, context: Context): void {
  program.commandsGroup('Tools:').helpCommand(true);
  addSystems(program, context);
  addMutants(program, context);
  addInit(program, context);
  addDoctor(program, context);
  addCompletion(program, context);
}
