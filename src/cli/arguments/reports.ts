// Arguments, flags and help for the commands that report on saved results. Each command's
// implementation is imported on demand.

import type { Command } from 'commander';
import { Option } from 'commander';
import type { CompareFlags } from '../commands/compare.ts';
import type { ReportFlags } from '../commands/report.ts';
import type { TableFormat, TablesFlags } from '../commands/tables.ts';
import type { Context } from '../io/context.ts';
import { checkBudgetFlag, jsonFlag, scenarioSystemFlag } from './flags.ts';
import { examples } from './help.ts';

function addReport(program: Command, context: Context): void {
  program
    .command('report')
    .description('write a self-contained HTML report')
    .argument(
      '<dir|file>',
      'campaign directory, run record, saved race failure, or scenario (which is run first)',
    )
    .option('--out <file>', 'output file (default: DIR/report.html or reports/NAME.html)')
    .option(
      '--svg <file>',
      'write an SVG diagram of one run; add --out to write the HTML report too',
    )
    .addOption(scenarioSystemFlag())
    .addOption(checkBudgetFlag())
    .addHelpText(
      'after',
      examples('linlab report reports/mine', 'linlab report bug.json --svg bug.svg'),
    )
    .action(async (input: string, flags: ReportFlags) => {
      const { reportCommand } = await import('../commands/report.ts');
      await reportCommand(context, input, flags);
    });
}

function addCompare(program: Command, context: Context): void {
  program
    .command('compare')
    .description('compare two campaigns; exit with code 1 if the second has a new finding')
    .argument('<before>', 'directory of the first campaign')
    .argument('<after>', 'directory of the second campaign')
    .option('--out <file>', 'write the comparison as an HTML report')
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab compare reports/before reports/after'))
    .action(async (first: string, second: string, flags: CompareFlags) => {
      const { compareCommand } = await import('../commands/compare.ts');
      await compareCommand(context, first, second, flags);
    });
}

function addTables(program: Command, context: Context): void {
  const formats: readonly TableFormat[] = ['csv', 'json'];
  program
    .command('tables')
    .description('export the tables of a report as CSV or JSON; without --out, list or print them')
    .argument(
      '<dir|file>',
      'campaign directory, run record, results of linlab mutants, or scenario (which is run first)',
    )
    .argument('[dir]', 'directory of a second campaign to compare with the first')
    .addOption(new Option('--format <format>', 'output format').choices(formats).default('csv'))
    .option('--table <name>', 'export only this table; without --out, print it')
    .option('--out <dir>', 'write one file per table to this directory')
    .option('--baseline <file>', 'earlier results of linlab mutants to compare with')
    .addOption(scenarioSystemFlag())
    .addHelpText(
      'after',
      examples('linlab tables reports/mine', 'linlab tables reports/mine --table findings'),
    )
    .action(async (input: string, secondInput: string | undefined, flags: TablesFlags) => {
      const { tablesCommand } = await import('../commands/tables.ts');
      await tablesCommand(context, input, secondInput, flags);
    });
}

export function addReportCommands(program: Command, context: Context): void {
  program.commandsGroup('Reports:');
  addReport(program, context);
  addCompare(program, context);
  addTables(program, context);
}
