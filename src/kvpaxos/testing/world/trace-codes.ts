// The numeric codes that represent events in the trace hash. Trace hashes are stored in users'
// files, so a new kind needs a new code and a renamed kind keeps its code. Changing a code requires
// a new PROTOCOL_VERSION. The codes of coverage points are in `COVERAGE_POINT_CODES`.

import type { OperationOutcome } from '../../client/outcome.ts';
import type { SessionEffect, SessionInput, SessionTimer } from '../../client/session.ts';
import type { RecoveredRecord } from '../../protocol/record.ts';
import type { ReadMode } from '../../protocol/message.ts';
import type { Effect, Input, TimerName } from '../../replica/io.ts';
import type { ScheduledAction } from './action.ts';

/** Maps each name in `T` to a code. A missing or unknown name is a compile error. */
type Codes<T extends string> = Readonly<Record<T, number>>;

// Codes that start a trace entry are unique across tables, so the boundaries between entries are
// unambiguous.

export const ACTION_CODES: Codes<ScheduledAction['kind']> = {
  replica: 1,
  client: 2,
  kill: 3,
  digest: 4,
};

export const EFFECT_CODES: Codes<Effect['kind']> = {
  persist: 16,
  rewrite: 17,
  'save-snapshot': 18,
  send: 19,
  reply: 20,
  timer: 21,
  halt: 22,
  self: 23,
  live: 24,
  lead: 25,
  follow: 26,
  decide: 27,
  apply: 28,
  install: 29,
  configure: 30,
  mark: 31,
};

export const SESSION_EFFECT_CODES: Codes<SessionEffect['kind']> = {
  send: 48,
  timer: 49,
  complete: 50,
  over: 51,
};

/** The code that precedes a replica's state digest. */
export const STATE_CODE = 64;

// The tables below may reuse numbers, because a preceding code determines which table applies.

export const INPUT_CODES: Codes<Input['kind']> = {
  start: 1,
  message: 2,
  client: 3,
  timer: 4,
  durable: 5,
  'snapshot-durable': 6,
  'disk-failed': 7,
};

export const SESSION_INPUT_CODES: Codes<SessionInput['kind']> = {
  invoke: 1,
  message: 2,
  timer: 3,
};

export const TIMER_CODES: Codes<TimerName> = {
  election: 1,
  heartbeat: 2,
  snapshot: 3,
};

export const SESSION_TIMER_CODES: Codes<SessionTimer> = {
  retry: 1,
  deadline: 2,
};

export const RECORD_CODES: Codes<RecoveredRecord['kind']> = {
  identity: 1,
  promise: 2,
  acceptance: 3,
  'lost-acceptance': 4,
};

export const READ_CODES: Codes<ReadMode> = {
  leader: 1,
  here: 2,
  stale: 3,
};

export const OUTCOME_CODES: Codes<OperationOutcome['kind']> = {
  ok: 1,
  fail: 2,
  info: 3,
};
