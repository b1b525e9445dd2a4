// Handles the FUSE requests for the extended attributes of one file.

import type { FuseRequest } from './fuse-protocol.ts';
import { OPCODE, readNames, EMPTY_BODY, packIntegers, ErrnoError } from './fuse-protocol.ts';

/** Flags of setxattr(2). */
const CREATE = 1;
const REPLACE = 2;

/**
 * Returns the value if it fits in the caller's buffer. A capacity of zero requests the value's size
 * instead.
 */
function fit(value: Buffer, capacity: number): Buffer {
  if (capacity === 0) return packIntegers(value.length, 0);
  if (value.length > capacity) throw new ErrnoError('ERANGE');
  return value;
}

export function handleXattr(xattrs: Map<string, Buffer>, { opcode, body }: FuseRequest): Buffer {
  if (opcode === OPCODE.removexattr) {
    if (!xattrs.delete(readNames(body, 0)[0] ?? '')) throw new ErrnoError('ENODATA');
    return EMPTY_BODY;
  }
  const size = body.readUInt32LE(0);
  if (opcode === OPCODE.listxattr)
    return fit(Buffer.from([...xattrs.keys(), ''].join('\0'), 'latin1'), size);
  const [name = ''] = readNames(body, 8);
  const value = xattrs.get(name);
  if (opcode === OPCODE.getxattr) {
    if (value === undefined) throw new ErrnoError('ENODATA');
    return fit(value, size);
  }
  // Storing an ACL without applying it would make tools such as `cp -p` skip their chmod.
  if (!name.startsWith('user.')) throw new ErrnoError('EOPNOTSUPP');
  const flags = body.readUInt32LE(4);
  if (flags === CREATE && value !== undefined) throw new ErrnoError('EEXIST');
  if (flags === REPLACE && value === undefined) throw new ErrnoError('ENODATA');
  xattrs.set(name, Buffer.from(body.subarray(body.length - size)));
  return EMPTY_BODY;
}
