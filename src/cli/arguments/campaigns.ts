// Arguments, flags and help for the commands that run and monitor campaigns. Each command's
// implementation is imported on demand.

import type { Command } from 'commander';
import { Option } from 'commander';
import type { DemoFlags } from '../demo/demo.ts';
import type { MergeFlags } from '../commands/merge.ts';
import type { RunFlags } from '../commands/run-options.ts';
import type { ServeFlags } from '../commands/serve.ts';
import type { WorkerFlags } from '../commands/worker.ts';
import type { Context } from '../io/context.ts';
import {
  allowInconclusiveFlag,
  backendFlag,
  casesFlag,
  checkBudgetFlag,
  describeDefault,
  faultsFlag,
  findingsFlag,
  guaranteeFlag,
  hostFlag,
  isExplicit,
  jsonFlag,
  replicasFlag,
  parseSeconds,
  seedFlag,
  SERVE_PORT,
  servePortFlag,
  shardFlag,
  strategyFlag,
  supportedHostFlag,
  systemFlag,
  timeFlag,
  workersFlag,
} from './flags.ts';
import { examples } from './help.ts';
import { untilFlag } from './until.ts';
import { addIsolation } from './isolation.ts';
import { addMaelstrom } from './maelstrom.ts';

function addDemo(program: Command, context: Context): void {
  program
    .command('demo')
    .description(
      'run a short demo: unmodified kvpaxos passes, and a copy with a deliberate bug fails',
    )
    .addOption(seedFlag().default(3))
    .addOption(timeFlag())
    .addOption(hostFlag().default('zeromq'))
    .option('--out <dir>', 'output directory', 'reports/demo')
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab demo', 'linlab demo --host sim --time 10'))
    .action(async (flags: DemoFlags) => {
      const { demoCommand } = await import('../demo/demo.ts');
      context.setExitCode(await demoCommand(context, flags));
    });
}

/** Options that are fixed when a campaign starts, and therefore conflict with `--resume`. */
const INITIAL_OPTIONS = [
  'system',
  'host',
  'cases',
  'time',
  'until',
  'seed',
  'replicas',
  'shard',
  'guarantee',
  'checkBudget',
  'out',
  'strategy',
  'faults',
  'shrink',
];

function addRun(program: Command, context: Context): void {
  program
    .command('run')
    .description('run a campaign: generate and check scenarios until a stop condition is reached')
    .optionsGroup('System under test:')
    .addOption(systemFlag().default('kvpaxos', 'kvpaxos, and without --host also kvpaxos:deployed'))
    .addOption(supportedHostFlag())
    .addOption(replicasFlag('; kvpaxos varies it in some cases').default(3))
    .addOption(describeDefault(guaranteeFlag(), 'those of the system, or linearizable'))
    .addOption(allowInconclusiveFlag())
    .option('--corpus <dir>', 'run the saved scenarios in this directory first')
    .option('--exact', 'replay the corpus exactly as saved, without trying similar schedules')
    .option(
      '--record-status',
      'record the corpus results for the current commit in status.jsonl in the corpus directory',
    )
    .optionsGroup('Exploration:')
    .addOption(describeDefault(seedFlag(), 'random'))
    .addOption(strategyFlag())
    .addOption(faultsFlag())
    .addOption(checkBudgetFlag())
    .option('--no-shrink', 'save each failure as generated; `linlab shrink` can shrink it later')
    .optionsGroup('Stop conditions:')
    .addOption(
      describeDefault(timeFlag(), '60 and until every fault has run, unless another limit is set'),
    )
    .addOption(casesFlag())
    .addOption(describeDefault(findingsFlag(), 'no limit'))
    .addOption(untilFlag())
    .optionsGroup('Parallel execution:')
    .addOption(workersFlag())
    .addOption(describeDefault(backendFlag(), 'run locally').conflicts('workers'))
    .addOption(shardFlag())
    .optionsGroup('Output:')
    .option(
      '--out <dir>',
      'directory for findings, run records and the report (default: reports/SYSTEM-SEED)',
    )
    .addOption(
      new Option('--resume <dir>', 'resume the interrupted campaign in this directory').conflicts(
        INITIAL_OPTIONS,
      ),
    )
    .option('--verbose', 'show all campaign statistics in the progress display')
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'linlab run',
        'linlab run --host sim --time 30',
        'linlab run --system kvpaxos:local-reads --host sim --findings 1',
        'linlab run --system ./my-system.ts --until 5000cases,10m --out reports/mine',
        'linlab run --resume reports/mine',
      ),
    )
    .action(async (flags: RunFlags, command: Command) => {
      const { runCommand } = await import('../commands/run.ts');
      await runCommand(context, {
        ...flags,
        hasReplicas: isExplicit(command, 'replicas'),
        isDefaultCampaign: !isExplicit(command, 'system') && flags.host === undefined,
      });
    });
}

function addWorker(program: Command, context: Context): void {
  program
    .command('worker')
    .description('run the cases that `run --backend` has queued in Redis')
    .addOption(backendFlag().makeOptionMandatory())
    .addOption(workersFlag())
    .addOption(
      new Option(
        '--idle <seconds>',
        'exit after this many seconds without a case (default: never)',
      ).argParser(parseSeconds),
    )
    .addHelpText('after', examples('linlab worker --backend redis://localhost:6379 --idle 60'))
    .action(async (flags: WorkerFlags) => {
      const { workerCommand } = await import('../commands/worker.ts');
      await workerCommand(context, flags);
    });
}

function addMerge(program: Command, context: Context): void {
  program
    .command('merge')
    .description('merge the results of a campaign that ran with --shard')
    .argument('<dir...>', 'output directories of the shards')
    .requiredOption('--out <dir>', 'directory for the merged campaign')
    .addOption(allowInconclusiveFlag())
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab merge part-1 part-2 part-3 --out reports/whole'))
    .action(async (folders: string[], flags: MergeFlags) => {
      const { mergeCommand } = await import('../commands/merge.ts');
      await mergeCommand(context, folders, flags);
    });
}

function addWatch(program: Command, context: Context): void {
  program
    .command('watch')
    .description('follow a running campaign and exit with its exit code (2 if its process died)')
    .argument('<dir>', 'campaign directory')
    .addOption(new Option('--json', 'print each update as one line of JSON'))
    .addHelpText('after', examples('linlab watch reports/mine'))
    .action(async (folder: string, flags: { readonly json?: true }) => {
      const { watchCommand } = await import('../commands/watch.ts');
      await watchCommand(context, folder, flags.json === true);
    });
}

function addServe(program: Command, context: Context): void {
  const appendName = (name: string, previous: readonly string[]): string[] => [...previous, name];
  program
    .command('serve')
    .description('start a web server to view, replay, download and delete campaigns')
    .argument('[dir]', 'directory that contains the campaigns', 'reports')
    .addOption(servePortFlag().default(SERVE_PORT))
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .addOption(
      new Option(
        '--allow-host <name>',
        'additional host name that browsers may use to reach the server; repeatable',
      )
        .argParser(appendName)
        .default([], 'none'),
    )
    .option('--token', 'require the access token in the printed URL (default)')
    .option('--no-token', 'let every user of this machine read and delete campaigns; loopback only')
    .option('--system <file>', 'FILE.ts that exports your own system, for replaying its scenarios')
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab serve', 'linlab serve reports --port 8080'))
    .action(async (dir: string, flags: ServeFlags) => {
      const { serveCommand } = await import('../commands/serve.ts');
      await serveCommand(context, dir, flags);
    });
}

export function addCampaignCommands(program: Command, context: Context): void {
  program.commandsGroup('Campaigns:');
  addDemo(program, context);
  addRun(program, context);
  addMaelstrom(program, context);
  addIsolation(program, context);
  addWorker(program, context);
  addMerge(program, context);
  addWatch(program, context);
  addServe(program, context);
}
