// Arguments, flags and help for the commands that take a scenario. Each command's implementation is
// imported on demand.

import type { Command } from 'commander';
import { Option } from 'commander';
import type { BisectFlags } from '../commands/bisect.ts';
import type { CorpusFlags } from '../commands/corpus.ts';
import type { ReplayFlags } from '../commands/replay.ts';
import type { ShrinkFlags } from '../commands/shrink.ts';
import type { Context } from '../io/context.ts';
import {
  budgetFlag,
  checkBudgetFlag,
  jsonFlag,
  savedGuaranteeFlag,
  scenarioSystemFlag,
  stepBudgetFlag,
  supportedHostFlag,
  timesFlag,
} from './flags.ts';
import { examples } from './help.ts';

function addReplay(program: Command, context: Context): void {
  const singleRunOptions = [
    'expected',
    'update',
    'emitTest',
    'report',
    'checkBudget',
    'stepBudget',
  ];
  const searchBudget = budgetFlag(
    'limit the random variations to a number, such as 200, or the whole replay to a duration, such as 90s (default: all substitutes for the saved faults, then 5000 variations or 10s; 30s on real processes)',
  ).conflicts('exact');
  program
    .command('replay')
    .description('run a saved scenario, describe what happened and check the result')
    .argument('<file>', 'scenario or run record')
    .addOption(scenarioSystemFlag())
    .addOption(supportedHostFlag())
    .addOption(savedGuaranteeFlag())
    .addOption(checkBudgetFlag())
    .addOption(stepBudgetFlag())
    .option(
      '--expected',
      'succeed if and only if the run matches the expected result saved in the file',
    )
    .option('--exact', 'do not try similar schedules when a saved failure no longer reproduces')
    .addOption(searchBudget)
    .addOption(
      new Option(
        '--update',
        'save the new expected result in the file; if only a similar schedule fails, save that schedule too',
      ).conflicts('expected'),
    )
    .option(
      '--emit-test <file>',
      'write a Vitest regression test that fails until the bug is fixed',
    )
    .option('--report <file>', 'also write an HTML report of the run')
    .option(
      '--logs',
      "also print the nodes' output and thread dumps, their messages and a longer story; with --json, only the output and the dumps, to stderr",
    )
    .addOption(
      timesFlag(
        'run the scenario n times and report the failure rate (default: run once)',
      ).conflicts(singleRunOptions),
    )
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'linlab replay reports/mine/findings/01-stale-read.json',
        'linlab replay bug.json --system ./my-system.ts --emit-test bug.test.ts',
        'linlab replay bug.json --host live --times 20',
      ),
    )
    .action(async (file: string, flags: ReplayFlags) => {
      const { replayCommand } = await import('../commands/replay.ts');
      await replayCommand(context, file, flags);
    });
}

function addShrink(program: Command, context: Context): void {
  program
    .command('shrink')
    .description('shrink a failing scenario to a smaller scenario with the same failure')
    .argument('<file>', 'scenario or run record')
    .addOption(scenarioSystemFlag())
    .addOption(savedGuaranteeFlag())
    .addOption(
      new Option(
        '--host <host>',
        'host to shrink on; each candidate runs several times, except for deterministic systems on sim (default: sim, if supported)',
      ).choices(['sim', 'zeromq', 'live']),
    )
    .addOption(
      timesFlag(
        'shrink a flaky failure: measure its failure rate over n runs, and run each candidate up to n times (default: 10 for a nondeterministic system)',
      ),
    )
    .addOption(
      budgetFlag(
        'limit shrinking to a number of runs, such as 500, or a duration, such as 90s (default: 3000 runs; 500 for simulated servers, 250 for Maelstrom nodes, 200 for a flaky failure)',
      ),
    )
    .option('--out <file>', 'output file (default: NAME.shrunk.json next to the input file)')
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples('linlab shrink bug.json', 'linlab shrink bug.json --host live --budget 10m'),
    )
    .action(async (file: string, flags: ShrinkFlags) => {
      const { shrinkCommand } = await import('../commands/shrink.ts');
      await shrinkCommand(context, file, flags);
    });
}

function addBisect(program: Command, context: Context): void {
  program
    .command('bisect')
    .description('find the first commit of this git repository on which a scenario fails')
    .argument('<file>', 'scenario or run record')
    .requiredOption('--good <rev>', 'a commit on which the scenario passes')
    .option(
      '--bad <rev>',
      'a commit on which the scenario fails with its saved failure signature',
      'HEAD',
    )
    .addOption(scenarioSystemFlag())
    .option(
      '--run <command>',
      "shell command that prepares each checkout, such as npm ci (default: link the working tree's node_modules)",
    )
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab bisect bug.json --good v1.2 --system ./my-system.ts'))
    .action(async (file: string, flags: BisectFlags) => {
      const { bisectCommand } = await import('../commands/bisect.ts');
      await bisectCommand(context, file, flags);
    });
}

function addCorpus(program: Command, context: Context): void {
  program
    .command('corpus')
    .description('list the scenarios in a directory and the commits on which they failed')
    .argument('<dir>', 'directory of scenarios')
    .option('--system <name|file>', 'list only the results for this system (default: all systems)')
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples('linlab run --corpus scenarios --record-status', 'linlab corpus scenarios'),
    )
    .action(async (folder: string, flags: CorpusFlags) => {
      const { corpusCommand } = await import('../commands/corpus.ts');
      await corpusCommand(context, folder, flags);
    });
}

export function addScenarioCommands(program: Command, context: Context): void {
  program.commandsGroup('Scenarios:');
  addReplay(program, context);
  addShrink(program, context);
  addBisect(program, context);
  addCorpus(program, context);
}
