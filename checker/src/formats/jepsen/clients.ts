/** Tells the clients of a Jepsen history from its other processes, and numbers those with names. */

import { decoders } from '../operations/decoders.ts';
import type { NemesisEvent } from './faults.ts';
import { FormatError, previewValue } from '../format-error.ts';
import { MODEL_NAMES, quoteForShell } from '../history-file.ts';
import type { Question, ReadOptions, Tally } from '../history-file.ts';
import type { Edn } from '../syntax/edn.ts';
import type { RawEvent } from './pairing.ts';
import { renameOperation } from '../operations/rename.ts';
import { isTransaction } from '../operations/transaction.ts';

const CLIENTS_LISTED = 20;
const NEMESIS = /nemesis/i;

export const isNemesis = (process: unknown): boolean =>
  typeof process === 'string' && NEMESIS.test(process);

/** Whether the `skip` option names the process or the operation. */
export const isSkipped = (
  process: unknown,
  f: string | undefined,
  { skip }: ReadOptions,
): boolean =>
  skip?.some((name) => name === process || name.toLowerCase() === f?.toLowerCase()) ?? false;

/** Asks about a completed operation that was not checked, and that may have accessed the data. */
export function skippedQuestion(f: string, remedy: string): Question {
  const name = f.slice(0, 40);
  return {
    subject: `whether the skipped :${name} accesses the data`,
    remedy: `If it does not, use --skip ${quoteForShell(name)}. Otherwise ${remedy}.`,
    affects: 'both',
  };
}

/** Whether an operation of a named process injects a fault. */
export function isFault(process: string, f: string, { rename }: ReadOptions): boolean {
  if (NEMESIS.test(process)) return true;
  if (!/^(?:chaos|fault)/i.test(process)) return false;
  const name = renameOperation(f, rename);
  return !MODEL_NAMES.some((model) => decoders[model].operationNames.includes(name));
}

/** Numbers names from `first` on, and lists them in a note. */
export function numberClients(
  names: readonly string[],
  first: number,
  tally: Tally,
): Map<string, number> {
  const legend = names
    .slice(0, CLIENTS_LISTED)
    .map((name, index) => `${first + index} is ${previewValue(name)}`);
  const rest = names.length > CLIENTS_LISTED ? ', and so on in order of appearance' : '';
  if (names.length > 0) tally.count(`assumption: process ${legend.join(', ')}${rest}`);
  return new Map(names.map((name, index) => [name, first + index]));
}

interface NamedEvent {
  readonly name: string;
  readonly type: string;
  readonly f: string;
  readonly value: Edn;
  /** Null for the nemesis. An error counts only if the process is a client. */
  readonly event: RawEvent | FormatError | null;
}

export type ProcessEvent = RawEvent | NamedEvent;

/** Returns the event of a process with a name, which need not be valid as a client's event. */
export function namedEvent(head: Omit<NamedEvent, 'event'>, parse: () => RawEvent): NamedEvent {
  try {
    return { ...head, event: isNemesis(head.name) ? null : parse() };
  } catch (error) {
    if (error instanceof FormatError) return { ...head, event: error };
    throw error;
  }
}

/** A process with such a name is never skipped, so that its unknown operations are an error. */
const CLIENT_NAME = /^(?:client|worker|thread|reader|writer|producer|consumer)/i;
const stemOf = (name: string): string => name.replace(/\d+/g, '0');

function findClients(all: readonly ProcessEvent[], { model, rename }: ReadOptions): string[] {
  const used = new Set<string>();
  const named: NamedEvent[] = [];
  for (const each of all) {
    if (!('name' in each)) used.add(renameOperation(each.f, rename));
    else if (each.event !== null && each.type !== 'info') named.push(each);
  }
  const known = (model ? [model] : MODEL_NAMES)
    .map((name) => [...decoders[name].operationNames, ...(name.endsWith('queue') ? ['drain'] : [])])
    .filter((names) => model !== undefined || [...used].every((f) => names.includes(f)));
  const operations = new Set([...used, ...known.flat()]);
  const clients = new Set<string>();
  for (const { name, type, f, event } of named) {
    if (clients.has(name) || type === 'ok' || type === 'fail') continue;
    const hasSteps = event !== null && 'value' in event && isTransaction(event.value);
    if (hasSteps || CLIENT_NAME.test(name) || operations.has(renameOperation(f, rename)))
      clients.add(name);
  }
  const stems = new Set(Array.from(clients, stemOf));
  return [...new Set(named.map(({ name }) => name))].filter((name) => stems.has(stemOf(name)));
}

/**
 * Separates the events of clients from the others. A client has a number, or invokes an operation of
 * the model. Throws `FormatError` for an invalid event of a client.
 */
export function splitProcesses(
  all: readonly ProcessEvent[],
  options: ReadOptions,
  tally: Tally,
): { events: readonly RawEvent[]; nemesisEvents: readonly NemesisEvent[] } {
  if (all.every((each): each is RawEvent => !('name' in each)))
    return { events: all, nemesisEvents: [] };
  const highest = all.reduce(
    (max, each) => ('name' in each ? max : Math.max(max, each.process)),
    -1,
  );
  const numbers = numberClients(findClients(all, options), highest + 1, tally);
  const events: RawEvent[] = [];
  const nemesisEvents: NemesisEvent[] = [];
  for (const each of all) {
    if (!('name' in each)) {
      events.push(each);
      continue;
    }
    const { name, type, f, value, event } = each;
    const process = numbers.get(name);
    if (process === undefined || event === null) {
      tally.count(`events of the non-client process :${name}`);
      nemesisEvents.push({ f, eventsBefore: events.length });
      const isSetup = events.length === 0 && value === null;
      if (type === 'ok' && !isSetup && !isFault(name, f, options))
        tally.ask(
          skippedQuestion(
            f,
            `record its invocations, and give it a name of the model with --rename ${f.slice(0, 40)}=NEW`,
          ),
        );
    } else if (event instanceof FormatError) throw event;
    else events.push(Object.assign(event, { process, client: name }));
  }
  return { events, nemesisEvents };
}
