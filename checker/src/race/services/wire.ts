/** The parts of the protocols that linlab bundles for its simulator. They are not a public API. */

export { postgres } from './protocols/postgres.ts';
export { encodeMessage, encodeStatements } from './protocols/postgres-monitor.ts';
export { UnsupportedError } from './protocols/protocol.ts';
export type {
  Codec,
  Monitor,
  Protocol,
  Received,
  Request,
  Response,
} from './protocols/protocol.ts';
export { Reader } from './protocols/reader.ts';
export { redis } from './protocols/redis.ts';
export { encodeCommand } from './protocols/redis-commands.ts';
export { foldStatement, shorten, toOneLine } from './text.ts';
export { Alarm, withinTime } from './wait.ts';
