// A history that a program recorded, checked and explained.

import {
  casRegister,
  checkEvents,
  checkOperations,
  checkOperationsAsync,
  checkSequential,
  explain,
  HistoryError,
  ILLEGAL,
  models,
  verifyWitness,
} from 'porcupine-ts';
import type { CasRegisterInput, CheckResult, Model, Operation } from 'porcupine-ts';
import { checkable, FormatError, readHistory, writeHistory } from 'porcupine-ts/formats';
import { generate } from 'porcupine-ts/generate';
import { renderPage } from 'porcupine-ts/page';
import { record } from 'porcupine-ts/record';

interface Asked {
  readonly take: number;
}

/** A model of one's own: tickets that are given out in order. */
const tickets: Model<number, Asked, number> = {
  name: 'tickets',
  init: () => 0,
  step(state, { take }, output) {
    return typeof output === 'number' && output !== state ? ILLEGAL : state + take;
  },
  isReadOnly: ({ take }) => take === 0,
};

function inWords(result: CheckResult): string {
  switch (result.verdict) {
    case 'linearizable':
      return `in the order ${result.witness.join(', ')}`;
    case 'violation':
      return 'in no order';
    case 'unknown':
      return `not decided: ${result.cause}`;
  }
}

export async function check(): Promise<string[]> {
  const said: string[] = [];
  const operations: Operation<Asked, number>[] = [
    { process: 0, input: { take: 1 }, output: 0, call: 0, return: 3 },
    { process: 1, input: { take: 2 }, output: 1, call: 1, return: 4 },
    { process: 2, input: { take: 1 }, call: 2, return: null },
  ];
  const result = checkOperations(tickets, operations, { maxStates: 1000 });
  said.push(inWords(result));
  if (result.verdict === 'linearizable') {
    said.push(verifyWitness(tickets, operations, result.witness) ?? 'and that order holds');
  }

  const recorder = record<Map<string, number>, CasRegisterInput, number | null>(new Map());
  await recorder.call(0, { kind: 'write', value: 1 }, () => null);
  await recorder.call(1, { kind: 'read' }, (map) => map.get('x') ?? 2);
  said.push(checkEvents(casRegister({ initial: 0 }), recorder.history).verdict);

  const { operations: queue } = generate('queue', {
    operations: 12,
    clients: 3,
    verdict: 'violation',
  });
  const why = explain(models.queue, queue);
  if (why.verdict === 'violation') said.push(String(why.core.length > 0));
  said.push(checkSequential(models.queue, queue, { maxStates: 100_000 }).verdict);
  const { signal } = new AbortController();
  said.push((await checkOperationsAsync(models.queue, queue, { signal })).verdict);
  return said;
}

/** Files are read, written in another format, and shown as a page. */
export async function convert(text: string): Promise<{ written: string; page: string }> {
  const file = readHistory(text, 'mine.edn', { model: 'cas-register' });
  const { model, operations } = checkable(file);
  const result = checkOperations(model, operations);
  const page = await renderPage({ title: 'mine', model, operations, result });
  return { written: writeHistory(file, 'lin-hist'), page };
}

export function placeOfError(text: string): string {
  try {
    return readHistory(text, 'mine.edn').format;
  } catch (error) {
    if (error instanceof FormatError) return `${error.name}: ${error.message}`;
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
}
