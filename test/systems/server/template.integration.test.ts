// A real shell checks that commands receive filled-in values unchanged.

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { encodeForShell, fillTemplate } from '../../../src/systems/server/template.ts';

const dir = `/a b/it's/"$x"/\\*;(`;

it.each([
  'printf %s {dir}/data',
  "printf %s '{dir}/data'",
  'printf %s "{dir}/data"',
  `: "it's" '"' \\'; printf %s {dir}/data`,
  "# the node's folder\nprintf %s {dir}/data",
  'printf %s "$(printf %s {dir})/data"',
  'printf %s "$(true){dir}/data"',
  "cat <<'END'\n{dir}/data\nEND",
  ": <<END\nit's\nEND\nprintf %s {dir}/data",
])('the shell receives the value of {dir} unchanged in the command %j', (template) => {
  const output = execFileSync('/bin/sh', ['-c', fillTemplate(template, { dir }, encodeForShell)]);
  expect(String(output).trimEnd()).toBe(`${dir}/data`);
});
