/** Tests the results and failure messages of the `toBeLinearizable` matcher. */

import { expect, it } from 'vitest';
import { ILLEGAL, kvModel, operationsOf } from '../../src/index.ts';
import type { History, KvInput, KvOutput, Model } from '../../src/index.ts';
import '../../src/vitest/index.ts';

const put: KvInput = { kind: 'put', key: 'x', value: '1' };
const get: KvInput = { kind: 'get', key: 'x' };

function putThenGet(output: KvOutput): History<KvInput, KvOutput> {
  return [
    { process: 0, type: 'invoke', time: 0, input: put },
    { process: 0, type: 'ok', time: 1, output: null },
    { process: 1, type: 'invoke', time: 2, input: get },
    { process: 1, type: 'ok', time: 3, output },
  ];
}

const failureMessage = (check: () => void): string => {
  try {
    check();
  } catch (error) {
    return String(error);
  }
  return 'passed';
};

it('passes for events and for operations that are linearizable', () => {
  expect(putThenGet('1')).toBeLinearizable(kvModel);
  expect(operationsOf(putThenGet('1'))).toBeLinearizable(kvModel);
  expect([]).toBeLinearizable(kvModel, { strict: false });
  expect(putThenGet(null)).not.toBeLinearizable(kvModel);
});

it('a failure names the anomaly and the operations of the core', () => {
  const text = failureMessage(() => expect(putThenGet(null)).toBeLinearizable(kvModel));
  expect(text).toContain('not linearizable: stale read');
  expect(text).toContain('put x "1"');
  expect(text).toContain('get x -> absent');
});

it('omits the anomaly name from the message for a generic violation', () => {
  const ticketModel: Model<number, string, number> = {
    name: 'ticket office',
    init: () => 0,
    step: (sold, _, ticket) => (ticket === sold + 1 ? sold + 1 : ILLEGAL),
  };
  const duplicateTickets = [0, 1].map((process) => ({
    process,
    input: 'buy',
    output: 1,
    call: process * 2,
    return: process * 2 + 1,
  }));
  expect(failureMessage(() => expect(duplicateTickets).toBeLinearizable(ticketModel))).toMatch(
    /not linearizable\n/,
  );
});

it('.not.toBeLinearizable prints the linearization when it fails', () => {
  const text = failureMessage(() => expect(putThenGet('1')).not.toBeLinearizable(kvModel));
  expect(text).toContain('expected a violation');
  expect(text).toContain('1. ');
});

it('an unknown verdict fails both with and without .not', () => {
  // Duplicate appends rule out the fast path, and `maxStates: 0` stops the search.
  const append: KvInput = { kind: 'append', key: 'x', value: 'a' };
  const operations = [0, 1, 2, 3].map((process) => ({
    process,
    input: process < 3 ? append : get,
    output: process < 3 ? null : 'aaa',
    call: process,
    return: 10,
  }));
  const noStates = { maxStates: 0 };
  expect(failureMessage(() => expect(operations).toBeLinearizable(kvModel, noStates))).toContain(
    'could not determine',
  );
  expect(
    failureMessage(() => expect(operations).not.toBeLinearizable(kvModel, noStates)),
  ).toContain('could not determine');
});

it('rejects values that are not well-formed histories', () => {
  expect(failureMessage(() => expect(3).toBeLinearizable(kvModel))).toContain('expects a history');
  const withoutInvocation = putThenGet('1').slice(1);
  expect(failureMessage(() => expect(withoutInvocation).toBeLinearizable(kvModel))).toContain(
    'has no matching "invoke" event',
  );
});
