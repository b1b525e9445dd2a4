// Explains a connection to a server outside the cluster. Real processes would reach that server, so
// unlike other refusals, this one must never lead to a run on them.

import type { SimulatedProcess } from '../process.ts';
import { nameOf } from '../process.ts';
import { findVariable } from '../runtime/environment-variables.ts';

/** Names only the variable, because its value may contain a password. */
function describeCause(caller: SimulatedProcess | null, part: string): string {
  const pattern = new RegExp(`(?<![\\w-])${part.replaceAll(/\W/g, '\\$&')}(?![\\w-])`, 'i');
  const variable = caller && findVariable(caller, pattern);
  if (variable) return `${variable.name}, which ${variable.origin}`;
  return 'a .env file, a configuration file or a default in the code';
}

/** `part` is the part of the address that a setting would contain. */
export function describeOutsideServer(
  caller: SimulatedProcess | null,
  server: string,
  part: string,
): string {
  return [
    `${nameOf(caller)} uses ${server}`,
    `The address probably comes from ${describeCause(caller, part)}`,
    'Add a role with `database`, or with a stand-in for the service, and pass its address in `env`',
    'Real processes would reach that server, and could change its data',
  ].join('. ');
}

/** Finds the address in the arguments of a function such as `https.request` or `tls.connect`. */
export function addressIn(args: readonly unknown[]): { host: string; port: number } {
  let host = '';
  let port = 0;
  for (const argument of args.flat()) {
    if (typeof argument === 'number') port = argument;
    else if (typeof argument === 'string' && !URL.canParse(argument)) host = argument;
    else {
      const options = (
        typeof argument === 'string' ? new URL(argument) : Object(argument)
      ) as Partial<URL>;
      host = String(options.hostname ?? options.host ?? host);
      port = Number(options.port) || port;
    }
  }
  return { host, port };
}
