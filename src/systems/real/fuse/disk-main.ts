// The FUSE server for the disks of all nodes. Each disk has a thread that handles kernel requests
// sequentially. The process runs in its own mount namespace and exits when stdin closes. Its
// arguments are the parent directory, the path of `call-points.cjs`, the number of disks and their
// size in bytes.

import { spawnSync } from 'node:child_process';
import { openSync, read, readSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { createRandom } from '../../server/disk/content.ts';
import { MemoryFileSystem, WRITE_MAX } from './file-system.ts';
import { decodeFuseRequest, EMPTY_BODY, encodeFuseResponse } from './fuse-protocol.ts';
import { DiskCalls } from './disk-calls.ts';
import { SlowRequests } from './slow-requests.ts';

/** The size of the largest write, plus space for the request headers. */
const REQUEST_BYTES_MAX = WRITE_MAX + 4096;

const { EINTR, ENODEV } = constants.errno;

const readLater = promisify(read);

function mount(path: string): number {
  const disk = openSync('/dev/fuse', 'r+');
  const options = 'fd=3,rootmode=40000,user_id=0,group_id=0';
  const { status, stderr, error } = spawnSync(
    'mount',
    ['-i', '-t', 'fuse', '-o', options, 'linlab', path],
    { stdio: ['ignore', 'ignore', 'pipe', disk] },
  );
  if (status !== 0) throw error ?? new Error(String(stderr).trim());
  return disk;
}

/**
 * If the calling process was killed, the kernel cancels its request and the read or write fails. Such
 * errors are ignored.
 */
function ignoreCanceled(error: unknown): void {
  if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
}

async function serve(disk: number, size: number, calls: DiskCalls): Promise<void> {
  // Many requests end in an expected error, whose stack would cost more than the request.
  Error.stackTraceLimit = 0;
  const fileSystem = new MemoryFileSystem(size, createRandom);
  const respond = (response: Buffer): void => {
    try {
      writeSync(disk, response);
    } catch (error) {
      ignoreCanceled(error);
    }
  };
  const requests = new SlowRequests(fileSystem.delays, {
    isFromServer: (request) => calls.isFromServer(request),
    abort: (request) => respond(encodeFuseResponse(request, EINTR, EMPTY_BODY)),
    perform(request) {
      const response = fileSystem.handle(request);
      if (response === null) return;
      calls.observe(request, response);
      respond(response);
    },
  });
  const bytes = Buffer.alloc(REQUEST_BYTES_MAX);
  for (;;) {
    try {
      // A synchronous read is faster, but would keep the timers of held requests from running.
      const length = requests.isEmpty
        ? readSync(disk, bytes)
        : (await readLater(disk, bytes, 0, bytes.length, null)).bytesRead;
      requests.accept(decodeFuseRequest(bytes.subarray(0, length)));
    } catch (error) {
      ignoreCanceled(error);
      if ((error as NodeJS.ErrnoException).errno === -ENODEV) return;
    }
  }
}

function terminate(reason: unknown): void {
  writeSync(2, reason instanceof Error ? reason.message : String(reason));
  // The worker threads are blocked in the kernel, so a normal exit would hang.
  process.kill(process.pid, 'SIGKILL');
}

if (isMainThread) {
  const [, file = '', directory = '', script = '', count = '0', size = '0'] = process.argv;
  let mounted = 0;
  for (let id = 0; id < Number(count); id++) {
    const thread = new Worker(file, {
      workerData: [directory, String(id), script, size],
    });
    thread.once('error', terminate).once('message', () => {
      if (++mounted === Number(count)) writeSync(1, 'mounted\n');
    });
  }
  process.stdin.resume().once('end', () => terminate(''));
} else {
  const [directory = '', id = '', script = '', size] = workerData as string[];
  const calls = new DiskCalls(join(directory, `calls${id}`), script);
  const disk = mount(join(directory, `disk${id}`));
  parentPort?.postMessage('mounted');
  await serve(disk, Number(size), calls);
}
