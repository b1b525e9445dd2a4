import { expect, it } from 'vitest';
import { describeCommand } from '../../../src/systems/server/start-command.ts';

it.each([
  ['etcd --name=n0 level=debug', 'etcd --name=n0 level=debug', []],
  ['A=secret B="a b" server x=1', 'A=… B=… server x=1', ['A', 'B']],
  ["env 'A=a secret' B=1 node server.js", 'env A=… B=… node server.js', ['A', 'B']],
  [
    'cd dir && exec /usr/bin/env -i A=$(cat key) db',
    'cd dir && exec /usr/bin/env -i A=… db',
    ['A'],
  ],
  ['export A=1; B=2 \\\n C=3 db', 'export A=…; B=… \\\n C=… db', ['A', 'B', 'C']],
])('the report of `%s` has no values of variables', (commandLine, command, variables) => {
  expect(describeCommand(commandLine)).toEqual({ command, variables });
});
