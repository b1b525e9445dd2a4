/** The text printed by `--help` and by the `models` command. */

import { FORMATS, OUTPUT_FORMATS } from '../internal/formats.ts';
import type { ModelName } from '../internal/formats.ts';

export const HELP = `porcupine-ts: check histories of concurrent operations for linearizability and explain violations

  porcupine-ts check FILE...   Check histories. Use - for standard input. Accepts .gz files.
  porcupine-ts check FILE... --isolation LEVEL
                               Check the isolation of list-append or rw-register transactions.
  porcupine-ts convert FILE --to FORMAT [--out FILE]
                               Convert a history to another format.
  porcupine-ts page FILE [--out FILE]
                               Render a failed race test from race-failures/ as an HTML page.
  porcupine-ts models          List the built-in models and their operations.

FILE can also be a Jepsen or Maelstrom test directory, a store directory (the latest test is read),
or the directory of an etcd robustness report. CSV and JSON files with one row for each operation
have the format table.

Input
  --format NAME      auto (default), ${FORMATS.join(', ')}
  --model NAME       Data type to check against (see models). Default: inferred from the file.
  --initial V        Initial value, as JSON or text. Default: set by the format or the model.
  --nil anything|absent
                     Whether a read of nil matches any value or means that no value exists.
                     Default: a verdict must hold for both for a register or cas-register in
                     Jepsen's EDN or text format; otherwise absent.
  --key COLUMN,...   The columns or fields that form the key, for example tenant,key, or none.
                     Default: a verdict must hold with and without each unknown column.
  --independent      Read values as [key value] pairs, as jepsen.independent writes them.
                     Default: detected from the file.
  --no-independent   Do not read values as [key value] pairs, even if they look like pairs.
  --failures observed|ignored
                     With observed, a failed cas proves that its precondition was false, and a
                     failed dequeue proves that the queue was empty.
                     Default: observed for etcd-log. Otherwise a verdict must hold with and without
                     the failures whose error may be an answer.
  --returns new|old|ignored
                     Whether an update returns the new state, the old state, or something that is
                     not checked, such as a version. Default: a verdict must hold for the meanings
                     that fit the file.
  --order lines|time|index
                     Event order to use when :time or :index contradicts the line order.
                     Default: index if every event has a unique :index; otherwise lines.
                     In a table, time allows the operations of one client to overlap.
  --rename OLD=NEW,...
                     Map operation names to those of the model, for example fetch=get,store=put.
  --skip NAME,...    Leave out these operations or named processes, which do not access the data.
  --outcomes TEXT=MEANING,...
                     State what a status, error or flag means: ok, missing, refused, fail or
                     unknown. For example 'E42=missing,get:false=missing,shard*=unknown'.

Eventual consistency
  --eventual         Check that the final reads of a grow-only set (broadcast) or a counter reflect
                     every acknowledged add, instead of checking linearizability.

Transactions
  --isolation LEVEL  read-uncommitted, read-committed, monotonic-atomic-view, read-atomic, causal,
                     snapshot-isolation, repeatable-read, serializable, strong-snapshot-isolation,
                     strict-serializable, or strong-session- followed by read-uncommitted,
                     read-committed, read-atomic, snapshot-isolation or serializable.
                     With this flag, --initial sets the initial value of every register, and
                     --max-states and --max-ms limit the search for an order of register writes.

Limits
  --max-states N     Maximum number of search states (a deterministic limit). Default: no limit.
  --max-ms N|none    Time limit in milliseconds. Default: stop a search that has not advanced for
                     20 seconds plus 1 ms per operation, unless --max-states is set.
  --max-memory MB    Memory limit for the search in MiB. Default: 1024.

Output
  --json             Print exactly one JSON object per history, including for errors.
  --strict           For a pass, every operation type must complete and clients must overlap.
                     With --isolation, a transaction must read the write of another one.
                     With --eventual, it has no effect.
  --html FILE        Write the history to FILE as a standalone HTML page. Replaces only a page.
  --no-explain       Print the verdict without an explanation.
  --to NAME          Output format for convert: ${OUTPUT_FORMATS.join(', ')}
  --out FILE         Output file. Default: standard output for convert; for page, the input file's
                     name with the extension .html. page replaces only a page, and convert changes
                     no existing file.

Exit codes: 0 linearizable, 1 not linearizable, 2 unknown, 254 invalid arguments or input,
255 internal error, 130 interrupted. With several files, the most severe code is used.
`;

/** A summary of each model's operations and their results. */
export const MODEL_DESCRIPTIONS: Readonly<Record<ModelName, string>> = {
  register: 'read -> value, write',
  'cas-register': 'read -> value, write, cas from to -> whether it succeeded (alias: cas)',
  kv: 'get key -> value, put, append, delete, cas from to -> whether it succeeded',
  counter: 'add amount (-> value), read -> value',
  set: 'add -> whether the element was new, remove and contains -> whether it was present',
  setall: 'add, read -> all elements',
  queue: 'enq, deq -> value, first in first out',
  stack: 'push, pop -> value, last in first out',
  pqueue: 'insert, poll and peek -> smallest number',
  mutex: 'acquire, release, with an optional owner',
  'multi-register': 'atomic reads and writes of several registers',
  bank: 'transfer from to amount, balance account, read -> all balances',
  'reentrant-mutex': 'acquire, release; the owner may acquire the lock repeatedly',
  semaphore: 'acquire and release one or more permits',
  'swap-register': 'read -> value, swap -> the old value',
  job: 'workers claim and finish jobs',
  lease: 'acquire, renew and release a timed lease, with request and response times',
};
