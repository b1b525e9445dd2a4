// Arguments, flags and help for `linlab maelstrom`, which accepts Maelstrom's own command line.

import type { Command } from 'commander';
import { Option } from 'commander';
import type { MaelstromFlags } from '../commands/maelstrom.ts';
import { NODES_MAX } from '../../lab/scenario/cluster-size.ts';
import { SETTING_FLAGS } from '../../systems/maelstrom/settings.ts';
import type { Context } from '../io/context.ts';
import {
  allowInconclusiveFlag,
  casesFlag,
  describeDefault,
  findingsFlag,
  jsonFlag,
  parseNames,
  seedFlag,
  wholeNumber,
} from './flags.ts';
import { examples } from './help.ts';
import { warnNoEffect } from '../io/io.ts';

const RECORDED_REASON = 'the report of a finding shows every message';

/** Maelstrom flags that are accepted, with the reason why each has no effect. */
const IGNORED_FLAGS: Readonly<Record<string, string>> = {
  '--log-net-send': RECORDED_REASON,
  '--log-net-recv': RECORDED_REASON,
  '--leave-db-running': 'linlab always stops its nodes',
};

function addClusterOptions(command: Command): void {
  command
    .option('--bin <file>', 'executable that runs one node (required)')
    .option(
      '-w, --workload <name>',
      'workload to run: lin-kv, echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, txn-list-append or txn-rw-register',
      'lin-kv',
    )
    .addOption(
      new Option('--node-count <n>', 'number of nodes, named n0, n1, ... (default: 3)').argParser(
        wholeNumber(1, NODES_MAX),
      ),
    )
    .addOption(
      new Option(
        '--nodes <names>',
        'comma-separated node names, as an alternative to --node-count',
      ).argParser(parseNames),
    )
    .addOption(
      new Option(
        '--nemesis <faults>',
        'faults to inject, comma-separated: partition, kill, pause, drop, duplicate (default: none)',
      ).argParser(parseNames),
    );
  for (const [flag, [value, description]] of Object.entries(SETTING_FLAGS))
    command.option(`--${flag} <${value}>`, description);
  command
    .option(
      '--real-time',
      'give the nodes the real clock, and deliver messages without waiting for them',
    )
    .option('--log-stderr', "print the nodes' logs after the full test");
}

export function addMaelstrom(program: Command, context: Context): void {
  const command = program
    .command('maelstrom')
    .description("test nodes that implement the Maelstrom protocol, using Maelstrom's flags")
    .argument(
      '[test]',
      'accepted for compatibility with `maelstrom test`; `serve` runs `linlab serve`',
    )
    .argument('[args...]', 'arguments after -- are passed to the node executable');
  addClusterOptions(command);
  command
    .addOption(casesFlag())
    .addOption(describeDefault(findingsFlag(), '1'))
    .addOption(
      new Option('--workers <n>', 'number of worker processes (default: 1)').argParser(
        wholeNumber(1, 64),
      ),
    )
    .addOption(describeDefault(seedFlag(), 'random'))
    .addOption(allowInconclusiveFlag())
    .option(
      '--out <dir>',
      'directory for findings, run records and the report (default: reports/WORKLOAD-SEED)',
    )
    .addOption(jsonFlag())
    .addHelpText(
      'after',
      examples(
        'linlab maelstrom -w lin-kv --bin ./node.js --node-count 3 --nemesis partition',
        'linlab maelstrom test -w echo --bin ./echo --time-limit 10 -- --verbose',
      ),
    );
  for (const flag of Object.keys(IGNORED_FLAGS)) command.addOption(new Option(flag).hideHelp());
  command.action(async (first: string | undefined, rest: string[], flags: MaelstromFlags) => {
    if (command.getOptionValue('bin') === undefined) {
      if (first === 'serve')
        return void (await program.parseAsync(['serve', ...rest], { from: 'user' }));
      command.error("error: required option '--bin <file>' not specified");
    }
    const { maelstromCommand } = await import('../commands/maelstrom.ts');
    const args = first === undefined || first === 'test' ? rest : [first, ...rest];
    const settings: Record<string, string> = {};
    for (const option of command.options) {
      const value: unknown = command.getOptionValue(option.attributeName());
      if (option.name() in SETTING_FLAGS && typeof value === 'string')
        settings[option.name()] = value;
      const reason = IGNORED_FLAGS[option.flags];
      if (reason === undefined || !(option.attributeName() in flags)) continue;
      warnNoEffect(context.io, `--${option.name()}`, reason);
    }
    await maelstromCommand(context, args, flags, settings);
  });
}
