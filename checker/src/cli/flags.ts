/**
 * Declares the flags of `check` for both `porcupine-ts` and `linlab`. It loads neither Commander nor
 * a reader, because linlab declares these flags for every command that it runs.
 */

import type { Command, Option } from 'commander';
import { FORMATS, MODEL_NAMES, ORDERS } from '../formats/history-file.ts';
import type { FormatName, ModelName, ReadOptions } from '../formats/history-file.ts';
import { ISOLATION_LEVELS } from '../transactions/levels.ts';

/** The flags that say how to read a history. */
export interface ReadFlags extends Pick<
  ReadOptions,
  'nil' | 'failures' | 'order' | 'independent' | 'returns'
> {
  readonly model?: ModelName;
  readonly format?: FormatName | 'auto';
  readonly initial?: string;
  readonly key?: string;
  readonly skip?: string;
  readonly rename?: string;
  readonly outcomes?: string;
}

export interface CheckFlags extends ReadFlags {
  readonly isolation?: (typeof ISOLATION_LEVELS)[number];
  readonly eventual?: true;
  readonly maxStates?: string;
  readonly maxMs?: string;
  readonly maxMemory?: string;
  readonly strict?: true;
  readonly html?: string;
  readonly explain?: boolean;
  readonly json?: true;
}

type Flag = readonly [syntax: string, description: string, choices?: readonly string[]];

const READ_FLAGS: readonly Flag[] = [
  ['--format <name>', 'format of the file; auto, the default, detects it', ['auto', ...FORMATS]],
  [
    '--spec, --model <name>',
    'data type to check against; by default, it is inferred from the file',
    MODEL_NAMES,
  ],
  ['--initial <value>', 'initial value, as JSON or text (default: set by the format or the model)'],
  [
    '--nil <meaning>',
    "whether a read of nil means that no value exists or matches any value; by default, a verdict must hold for both for a register or cas-register in Jepsen's EDN or text format, and otherwise nil is absent",
    ['absent', 'anything'],
  ],
  [
    '--key <column,...>',
    'the columns or fields that form the key, for example tenant,key, or none (default: a verdict must hold with and without each unknown column)',
  ],
  [
    '--independent',
    'read values as [key value] pairs, as jepsen.independent writes them (default: detected)',
  ],
  ['--no-independent', 'do not read values as [key value] pairs, even if they look like pairs'],
  [
    '--failures <use>',
    'with observed, a failed cas proves that its precondition was false, and a failed dequeue that the queue was empty; the default is observed for etcd-log, and otherwise a verdict must hold with and without the failures whose error may be an answer',
    ['observed', 'ignored'],
  ],
  [
    '--returns <state>',
    'whether an update returns the new state, the old state, or something that is not checked, such as a version; by default, a verdict must hold for the meanings that fit the file',
    ['new', 'old', 'ignored'],
  ],
  [
    '--order <by>',
    'event order to use when :time or :index contradicts the line order; the default is index if every event has a unique :index, and otherwise lines; in a table, time allows the operations of one client to overlap',
    ORDERS,
  ],
  [
    '--rename <old=new,...>',
    'map operation names to those of the model, for example fetch=get,store=put',
  ],
  [
    '--skip <name,...>',
    'leave out these operations or named processes, which do not access the data',
  ],
  [
    '--outcomes <text=meaning,...>',
    "state what a status, error or flag means: ok, missing, refused, fail or unknown, for example `'E42=missing,get:false=missing,shard*=unknown'`",
  ],
];

const CHECK_FLAGS: readonly Flag[] = [
  [
    '--eventual',
    'instead of linearizability, check that the final reads of a grow-only set (broadcast) or a counter reflect every acknowledged add',
  ],
  [
    '--isolation <level>',
    'check the isolation of list-append or rw-register transactions; --initial then sets the initial value of every register, and --max-states and --max-ms limit the search for an order of register writes',
    ISOLATION_LEVELS,
  ],
  [
    '--check-budget, --max-states <n>',
    'maximum number of search states, a deterministic limit (default: no limit)',
  ],
  [
    '--max-ms <n|none>',
    'time limit in milliseconds (default: stop a search that has not advanced for 20 seconds plus 1 ms per operation, unless --max-states is set)',
  ],
  ['--max-memory <n>', 'memory limit for the search in MiB (default: 1024)'],
  [
    '--strict',
    'for a pass, every operation type must complete and clients must overlap; with --isolation, a transaction must read the write of another one; it has no effect with --eventual',
  ],
  ['--html <file>', 'write the history as a standalone HTML page; replaces only a page'],
  ['--no-explain', 'print the verdict without an explanation'],
];

/** Alternative names of formats, models and isolation levels. */
const ALIASES = new Map([
  ['edn', 'jepsen-edn'],
  ['cas', 'cas-register'],
  ['strong-serializable', 'strict-serializable'],
]);

function setChoices(option: Option, choices: readonly string[]): void {
  const { parseArg } = option.choices(choices);
  option.argParser((value, previous) => parseArg?.(ALIASES.get(value) ?? value, previous));
}

/** Commander would keep only the last value of a flag, and take the next flag for a missing value. */
export function addFlags(command: Command, flags: readonly Flag[]): Command {
  const given = new Set<string>();
  for (const [syntax, description, choices] of flags) {
    const option = command.createOption(syntax, description);
    if (choices) setChoices(option, choices);
    command.addOption(option).on(`option:${option.name()}`, (value?: string) => {
      if (value?.startsWith('--')) command.error(`option '${syntax}' argument missing`);
      if (given.has(option.attributeName()))
        command.error(`option '${syntax}' was specified more than once`);
      given.add(option.attributeName());
    });
  }
  return command;
}

/** Adds the flags of `ReadFlags`. */
export const addReadFlags = (command: Command): Command => addFlags(command, READ_FLAGS);

/** Adds the files, and the flags of `CheckFlags` except `--json`. */
export const addCheckFlags = (command: Command): Command =>
  addFlags(addReadFlags(command), CHECK_FLAGS).argument(
    '<files...>',
    'history files, which may be gzipped, or - for standard input; also the directory of a Jepsen or Maelstrom test, of a store of such tests (the latest is read), or of an etcd robustness report',
  );
