// Arguments, flags and help for `linlab maelstrom`, which accepts Maelstrom's own command line.

import type { Command } from 'commander';
import { Option } from 'commander';
import type { MaelstromFlags } from '../commands/maelstrom.ts';
import type { Context } from '../io/context.ts';
import {
  allowInconclusiveFlag,
  casesFlag,
  describeDefault,
  findingsFlag,
  jsonFlag,
  parseNames,
  parseNodeCount,
  parseSeconds,
  seedFlag,
  wholeNumber,
} from './flags.ts';
import { examples } from './help.ts';
import { warnNoEffect } from '../io/io.ts';

const GENERATED_REASON = 'linlab generates this setting for each case';
const RECORDED_REASON = 'the report of a finding shows every message';

/** Maelstrom flags that are accepted, with the reason why each has no effect. */
const IGNORED_FLAGS: Readonly<Record<string, string>> = {
  '--rate <n>': GENERATED_REASON,
  '--concurrency <n>': GENERATED_REASON,
  '--nemesis-interval <seconds>': GENERATED_REASON,
  '--latency-dist <name>': GENERATED_REASON,
  '--key-count <n>': 'each workload uses a few fixed keys',
  '--test-count <n>': 'use --cases or --time-limit',
  '--log-stderr': "linlab shows a node's standard error only when the node fails",
  '--log-net-send': RECORDED_REASON,
  '--log-net-recv': RECORDED_REASON,
  '--leave-db-running': 'linlab always stops its nodes',
  '--availability <how>': 'linlab does not check availability',
};

function addClusterOptions(command: Command): void {
  command
    .requiredOption('--bin <file>', 'executable that runs one node')
    .option(
      '-w, --workload <name>',
      'workload to run: lin-kv, echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, txn-list-append or txn-rw-register',
      'lin-kv',
    )
    .addOption(
      new Option('--node-count <n>', 'number of nodes (default: 3)').argParser(parseNodeCount),
    )
    .addOption(
      new Option(
        '--nodes <names>',
        'comma-separated alternative to --node-count; only the count is used, and nodes are always named n0, n1, ...',
      ).argParser(parseNames),
    )
    .addOption(
      new Option(
        '--nemesis <faults>',
        'faults to inject, comma-separated: partition, kill, pause, drop, duplicate (default: none)',
      ).argParser(parseNames),
    )
    .addOption(
      new Option(
        '--latency <ms>',
        'maximum message delay in milliseconds, up to 1000 (default: 100)',
      ).argParser(wholeNumber(0, 1e6)),
    )
    .option(
      '--consistency-models <name>',
      'isolation level for the txn workloads, such as read-committed or snapshot-isolation (default: strict-serializable)',
    );
}

export function addMaelstrom(program: Command, context: Context): void {
  const command = program
    .command('maelstrom')
    .description("test nodes that implement the Maelstrom protocol, using Maelstrom's flags")
    .argument('[test]', 'accepted for compatibility with `maelstrom test`')
    .argument('[args...]', 'arguments after -- are passed to the node executable');
  addClusterOptions(command);
  command
    .addOption(
      new Option(
        '--time-limit <seconds>',
        'stop after this many seconds (default: 60, unless --cases is set)',
      ).argParser(parseSeconds),
    )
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
    const { maelstromCommand } = await import('../commands/maelstrom.ts');
    const args = first === undefined || first === 'test' ? rest : [first, ...rest];
    for (const option of command.options) {
      const reason = IGNORED_FLAGS[option.flags];
      if (reason === undefined || !(option.attributeName() in flags)) continue;
      warnNoEffect(context.io, `--${option.name()}`, reason);
    }
    await maelstromCommand(context, args, flags);
  });
}
