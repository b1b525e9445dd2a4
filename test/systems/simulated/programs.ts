// Builds a system from the source text of its server.

import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { durable } from './systems.ts';

/** `source` may define `handle(key, value)`, which answers the operations of `durable`. */
export function programWith(source: string, env = {}, options = {}) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'linlab-')));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  };
  write(
    'server.cjs',
    `${source};
    require('http').createServer(({ url }, response) => {
      try { response.end(JSON.stringify(handle(...url.split('/').slice(1)) ?? null)); }
      catch (error) { response.end(error.name); }
    }).listen(process.argv[2], '127.0.0.1');`,
  );
  const args = ({ port, dir }: { port: number; dir: string }) => [port, dir];
  return {
    cwd,
    write,
    system: durable('none', ['crash'], {
      cwd,
      node: { entry: 'server.cjs', args, env },
      ...options,
    }),
  };
}
