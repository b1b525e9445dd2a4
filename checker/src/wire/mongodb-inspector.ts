/** Logs in to MongoDB, follows the application's transactions, and finds the writes that wait for one. */

import type { Binary } from 'bson';
import type { Sender } from './sender.ts';
import type { Document } from './bson.ts';
import { stringify, toNumber } from './bson.ts';
import type { MongoRequest } from './mongodb-messages.ts';
import { BATCHES, batchOf, decodeMessage, encodeMessage } from './mongodb-messages.ts';
import type { Client, LockInspector, Response, Transactions } from './protocol.ts';
import { checked, credentialsOf, decodePart } from './protocol.ts';
import { authenticateWithScram } from './scram.ts';

export interface MongoInspector extends LockInspector<MongoRequest> {
  /** Returns the commands that change a database, in lower case. */
  listWriteCommands(): Promise<Set<string>>;
  /** Yields the first `limit` documents of a collection, in batches of encoded documents. */
  scan(database: string, collection: string, limit: number): AsyncIterable<readonly Buffer[]>;
}

type Run = (
  command: Document,
  database?: string,
  rawArrays?: readonly string[],
) => Promise<Document>;

/** Reading a collection waits this long for a lock. */
const READ_TIMEOUT_MS = 5_000;
const BATCH_SIZE = 1_000;

const sessionOf = ({ command }: MongoRequest): string => stringify(command['lsid'] ?? null);

/** A transaction belongs to a logical session, and each of its commands may use another connection. */
class MongoTransactions implements Transactions<MongoRequest> {
  /** Changes whenever a transaction may have released its documents. */
  endCount = 0;
  readonly open = new Map<string, { readonly owner: Sender; readonly command: Document }>();
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  record(request: MongoRequest, { error }: Response, sender: Sender): void {
    const { command, label } = request;
    if (command['autocommit'] !== false) return;
    const session = sessionOf(request);
    const isEnd = /^(commit|abort)Transaction$/.test(label);
    if (isEnd || error !== undefined) this.endCount++;
    if (isEnd) this.open.delete(session);
    else if (command['startTransaction'] === true || sender.party !== 'call')
      this.open.set(session, { owner: sender, command });
  }

  isProtected(request: MongoRequest): boolean {
    const { autocommit, startTransaction } = request.command;
    const isContinued = autocommit === false && startTransaction !== true;
    return isContinued && this.open.get(sessionOf(request))?.owner.party !== 'call';
  }

  async abort(isSelected: (owner: Sender) => boolean): Promise<void> {
    for (const [session, { owner, command }] of this.open) {
      if (!isSelected(owner)) continue;
      const { lsid, txnNumber } = command;
      this.open.delete(session);
      // The server has already aborted a transaction in which a command failed.
      await this.#run({ abortTransaction: 1, lsid, txnNumber, autocommit: false }).catch(
        () => undefined,
      );
      this.endCount++;
    }
  }
}

async function logIn(run: Run, url: URL): Promise<void> {
  const { user, password } = credentialsOf(url);
  const mechanism = 'SCRAM-SHA-256';
  const source =
    url.searchParams.get('authSource') ?? (decodePart(url.pathname.slice(1)) || 'admin');
  if (!/^(SCRAM|DEFAULT)/.test(url.searchParams.get('authMechanism') ?? mechanism))
    throw new Error(`only ${mechanism} authentication is supported`);
  if (user === '') return;
  let command: Document = { saslStart: 1, mechanism, options: { skipEmptyExchange: true } };
  await authenticateWithScram(user, password, async (text) => {
    const { conversationId, payload } = await run(
      { ...command, payload: Buffer.from(text) },
      source,
    );
    command = { saslContinue: 1, conversationId };
    return (payload as Binary).toString('utf8');
  });
}

async function* scan(
  run: Run,
  database: string,
  collection: string,
  limit: number,
): AsyncIterable<readonly Buffer[]> {
  let command: Document = { find: collection, limit, maxTimeMS: READ_TIMEOUT_MS };
  let id: unknown = 0;
  try {
    do {
      const reply = await run({ ...command, batchSize: BATCH_SIZE }, database, BATCHES);
      ({ id } = reply['cursor'] as Document);
      command = { getMore: id, collection };
      yield batchOf<Buffer>(reply) ?? [];
    } while (toNumber(id) !== 0);
  } finally {
    if (toNumber(id) !== 0) await run({ killCursors: collection, cursors: [id] }, database);
  }
}

export async function createMongoInspector(client: Client, url: URL): Promise<MongoInspector> {
  if ((url.searchParams.get('tls') ?? url.searchParams.get('ssl')) === 'true')
    await client.startTls();
  const run: Run = async (command, $db = 'admin', rawArrays) =>
    decodeMessage(
      (await checked(client.query)(encodeMessage({ ...command, $db }))).bytes,
      rawArrays,
    );
  if ((await run({ hello: 1 }))['msg'] === 'isdbgrid')
    throw new Error('it is the router of a sharded cluster, which is not supported');
  await logIn(run, url);
  // A user needs no privilege to see and kill its own operations.
  const findOperations = async (ids: readonly number[]): Promise<readonly Document[]> => {
    const pipeline = [
      { $currentOp: { idleSessions: false } },
      { $match: { connectionId: { $in: ids } } },
    ];
    return batchOf(await run({ aggregate: 1, pipeline, cursor: {} })) ?? [];
  };
  await findOperations([]);
  const transactions = new MongoTransactions(run);
  const firstConflicts = new Map<string, number>();
  // The server retries a write that conflicts with a transaction. Of two further conflicts, the second
  // is from an attempt that started after the latest transaction ended.
  const isBlocked = ({ opid, waitingForLock, writeConflicts = 0 }: Document): boolean => {
    const key = `${toNumber(opid)} ${transactions.endCount}`;
    const count = toNumber(writeConflicts);
    const first = firstConflicts.get(key) ?? count;
    firstConflicts.set(key, first);
    return transactions.open.size > 0 && (waitingForLock === true || count >= first + 2);
  };
  return {
    hasSessions: true,
    transactions,
    async listWriteCommands() {
      const commands = (await run({ listCommands: 1 }))['commands'] as Record<string, Document>;
      // Only the primary may run them. Before version 5, the flags had other names.
      const writes = ([, flags]: [string, Document]): boolean =>
        !['adminOnly', 'secondaryOk', 'secondaryOverrideOk', 'slaveOk', 'slaveOverrideOk'].some(
          (flag) => flags[flag],
        );
      return new Set(
        Object.entries(commands)
          .filter(writes)
          .map(([name]) => name.toLowerCase()),
      );
    },
    inspect: async (ids) =>
      new Map(
        (await findOperations(ids)).map((each) => [
          toNumber(each['connectionId']),
          isBlocked(each) ? [] : 'running',
        ]),
      ),
    async unblock(id) {
      for (const { opid } of await findOperations([id])) await run({ killOp: 1, op: opid });
    },
    read: () => Promise.reject(new Error('MongoDB has no queries in text form')),
    scan: (...args) => scan(run, ...args),
  };
}
