// Arguments, flags and help for `linlab isolation`.

import type { Command } from 'commander';
import type { IsolationFlags } from '../commands/isolation.ts';
import type { Context } from '../io/context.ts';
import { jsonFlag } from './flags.ts';
import { examples } from './help.ts';

export function addIsolation(program: Command, context: Context): void {
  program
    .command('isolation')
    .description('show which anomalies each isolation level of a running SQL database allows')
    .argument('<url>', 'postgres:// or mysql:// URL; requires the package pg or mysql2')
    .option('--allow-remote', 'accept a host other than localhost or a loopback address')
    .addOption(jsonFlag())
    .addHelpText('after', examples('linlab isolation postgres://me@localhost/test'))
    .action(async (url: string, flags: IsolationFlags) => {
      const { isolationCommand } = await import('../commands/isolation.ts');
      await isolationCommand(context, url, flags);
    });
}
