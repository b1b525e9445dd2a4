// Translates between Maelstrom's lin-kv workload and kvpaxos operations. lin-kv keys and values are
// arbitrary JSON, so they are stored as JSON strings.

import type { OperationOutcome } from '../../client/outcome.ts';
import type { KvOperation } from '../../kv/operation.ts';

/** The body of a Maelstrom message. */
export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

/** Maelstrom's error codes. Only `timeout` leaves it unknown whether the operation took effect. */
const ERROR_CODES = {
  timeout: 0,
  notSupported: 10,
  unavailable: 11,
  malformed: 12,
  noKey: 20,
  precondition: 22,
} as const;

function error(kind: keyof typeof ERROR_CODES, text: string): Body {
  return { type: 'error', code: ERROR_CODES[kind], text };
}

const REQUIRED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  read: ['key'],
  write: ['key', 'value'],
  cas: ['key', 'from', 'to'],
};

/**
 * Parses a client request into an operation. Returns an error response if the request is invalid.
 */
export function parseLinKvRequest(body: Body): KvOperation | Body {
  const fields = REQUIRED_FIELDS[body.type];
  if (fields === undefined) {
    return error('notSupported', `unsupported request type ${body.type}; use read, write or cas`);
  }
  const missing = fields.filter((field) => body[field] === undefined);
  if (missing.length > 0)
    return error('malformed', `${body.type} request is missing ${missing.join(', ')}`);
  const encodeField = (field: string): string => JSON.stringify(body[field]);
  const key = encodeField('key');
  switch (body.type) {
    case 'read':
      return { kind: 'get', key };
    case 'write':
      return { kind: 'put', key, value: encodeField('value') };
    default:
      return { kind: 'cas', key, from: encodeField('from'), to: encodeField('to') };
  }
}

/** Converts an operation's outcome to a lin-kv response. */
export function toLinKvResponse({ type }: Body, outcome: OperationOutcome): Body {
  if (outcome.kind === 'fail') return error('unavailable', outcome.reason);
  if (outcome.kind === 'info') return error('timeout', outcome.reason);
  const { output } = outcome;
  if (type === 'read') {
    if (typeof output !== 'string') return error('noKey', 'the key does not exist');
    return { type: 'read_ok', value: JSON.parse(output) as unknown };
  }
  if (output === false)
    return error('precondition', 'the key does not exist or does not have the expected value');
  return { type: `${type}_ok` };
}
