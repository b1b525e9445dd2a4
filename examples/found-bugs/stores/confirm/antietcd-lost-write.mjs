// Confirms without linlab that antietcd acknowledges a write without syncing the rename of its data
// file. Requires strace.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ANTIETCD } from './antietcd-cluster.mjs';
import { HOST, conclude, createDirectory, findPorts, post, retry, start } from './support.mjs';

const dir = createDirectory();
const [port] = await findPorts(1);
// With -D, the child process is the server itself, and strace ends when the server does.
const strace = ['-Dfyqq', '-e', 'trace=/sync|rename', '-e', 'signal=none', '-o', `${dir}/trace`];
const antietcd = [ANTIETCD, '--ip', HOST, '--port', port, '--data', `${dir}/data.gz`];
// strace cannot see file operations that use io_uring.
const server = start('strace', [...strace, process.execPath, ...antietcd], {
  UV_USE_IO_URING: '0',
});

await retry(() => post(port, 'v3/kv/range', { key: btoa('x') }));
await post(port, 'v3/kv/put', { key: btoa('x'), value: btoa('a') });
await sleep(1000);
server.kill('SIGKILL');
await once(server, 'close');

const trace = readFileSync(`${dir}/trace`, 'utf8').replaceAll(dir, 'DIR');
const isSynced = trace.lastIndexOf('sync') >= trace.lastIndexOf('rename');
conclude(`${trace}${isSynced ? 'A' : 'No'} sync follows the last rename.`, !isSynced);
