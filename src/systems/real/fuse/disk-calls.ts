// Finds crash points in the requests to a FUSE disk, for servers in any language. The file's name takes
// the place of the source line.

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { SystemCall } from '../../../lab/faults/fault.ts';
import type { CallSite } from '../../../lab/run/activity.ts';
import type { FuseRequest } from './fuse-protocol.ts';
import { OPCODE, readNames, readUint64, RESPONSE_HEADER_BYTES, SET } from './fuse-protocol.ts';

/** The system call of each request, and the offset of the file's name if the request has one. */
const CALLS: Readonly<Record<number, readonly [SystemCall | null, number?]>> = {
  [OPCODE.lookup]: [null, 0],
  [OPCODE.create]: ['open', 16],
  [OPCODE.mkdir]: ['mkdir', 8],
  [OPCODE.link]: ['link', 8],
  [OPCODE.symlink]: ['link', 0],
  [OPCODE.unlink]: ['unlink', 0],
  [OPCODE.rmdir]: ['unlink', 0],
  [OPCODE.rename]: ['rename', 8],
  [OPCODE.rename2]: ['rename', 16],
  [OPCODE.setattr]: ['truncate'],
  [OPCODE.write]: ['write'],
  [OPCODE.fsync]: ['fsync'],
  [OPCODE.fsyncdir]: ['fsync'],
};

/** Mount IDs are unique, so the first one identifies a mount namespace. */
const namespaceOf = (pid: number): number =>
  parseInt(readFileSync(`/proc/${String(pid)}/mountinfo`, 'latin1'));

/** While the disk stalls, the server's other threads can acknowledge data that it has not stored yet. */
const STALL_MS = 20;

function stop(pid: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS);
  process.kill(pid, 'SIGSTOP');
}

export type CountCall = (folder: string, site: CallSite, beforeReport: () => void) => boolean;

export class DiskCalls {
  readonly #folder: string;
  readonly #countCall: CountCall;
  readonly #namespace = namespaceOf(process.pid);
  readonly #paths = new Map<number, string>();
  #lastCaller = { pid: 0, isServer: false };

  /** `folder` is that of the node's `RealCalls`, and `script` is the path of `call-points.cjs`. */
  constructor(folder: string, script: string) {
    this.#folder = folder;
    this.#countCall = (createRequire(script)(script) as { countCall: CountCall }).countCall;
  }

  #siteOf({ opcode, inode, body }: FuseRequest, response: Buffer): CallSite | null {
    const [call = null, nameAt] = CALLS[opcode] ?? [];
    let path = this.#paths.get(inode);
    if (nameAt !== undefined) {
      // Names that differ only in a counter or a random suffix belong to one crash point.
      const name = Buffer.from(readNames(body, nameAt)[0] ?? '', 'latin1').toString();
      path = path ? `${path}/${name.replace(/[a-z]*\d[a-z\d]*|(?<=tmp)\w+/gi, '*')}` : '{dir}';
      if (response.length > RESPONSE_HEADER_BYTES)
        this.#paths.set(readUint64(response, RESPONSE_HEADER_BYTES), path);
    }
    if (call === null || (call === 'truncate' && !(body.readUInt32LE(0) & SET.size))) return null;
    return { call, stack: [path ?? '{dir}'] };
  }

  /** linlab and the definition's callbacks use the disk too, but from outside its namespace. */
  #isServer(pid: number): boolean {
    if (pid !== this.#lastCaller.pid)
      this.#lastCaller = { pid, isServer: namespaceOf(pid) === this.#namespace };
    return this.#lastCaller.isServer;
  }

  /** Returns false for the kernel, and for a caller that has exited. */
  isFromServer({ pid }: FuseRequest): boolean {
    try {
      return this.#isServer(pid);
    } catch {
      return false;
    }
  }

  /** Call this before sending the response. A stopped caller then runs none of its own code again. */
  observe(request: FuseRequest, response: Buffer): void {
    const site = response.readInt32LE(4) === 0 ? this.#siteOf(request, response) : null;
    if (site === null || !existsSync(join(this.#folder, 'on-disk'))) return;
    try {
      if (this.#isServer(request.pid)) this.#countCall(this.#folder, site, () => stop(request.pid));
    } catch {
      // The caller is the kernel or has exited, or the fault has been withdrawn.
    }
  }
}
