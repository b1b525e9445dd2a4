// @module-tag sampled

import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { ObservedCall } from '../../src/check/evidence.ts';
import { EvidenceCounter } from '../../src/check/evidence.ts';
import type { RaceOptions, Slow } from '../../src/race/index.ts';
import { InconclusiveError, race } from '../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement, sleep } from './counter.ts';

type Options = Partial<RaceOptions<Record<string, () => unknown>>>;

const atomic = (slow: Slow, options = {}) => {
  const store = slow(new Counter(), options);
  return { op: () => store.increment() };
};
const search = (options: object) => race({ ...SHORT_SEARCH, object: atomic, ...options });
const hang = (): Promise<never> => new Promise(() => undefined);
const throwing = (error: Error) => () => ({ op: () => Promise.reject(error) });
const exhaustive = [[['op']], [['op']]] as const;
const declared = { inMemory: true, constantResults: true };

afterEach(() => void vi.restoreAllMocks());

describe('race searches that find no failure', () => {
  it.each<[string, Options, string]>([
    ['no call returns', { object: () => ({ op: hang }) }, 'op never returns'],
    [
      'no replayed call returns',
      { object: () => ({ op: hang }), replay: '[["op"]]' },
      'op never returns',
    ],
    [
      'one method never returns',
      { object: (slow) => ({ ...atomic(slow), hang }), calls: { op: [], hang: [] } },
      'no hang operation',
    ],
    ['every call throws', { object: throwing(new Error('closed')) }, 'op throws Error: closed'],
    [
      '`reference` has the same TypeError',
      { object: throwing(new TypeError('x')), reference: throwing(new TypeError('x')) },
      'every call threw',
    ],
    ['every call is rejected', { mayRefuse: () => true }, 'op is always rejected'],
    ['nothing runs', { runs: 0 }, 'there were no operations'],
    [
      'no fault is applied',
      { object: (slow) => atomic(slow, { fails: true }), exhaustive },
      'no fault was ever applied to db',
    ],
    [
      'a wrapped object runs one call at a time',
      { object: (slow) => slow({ op: () => sleep(0) }, { real: true }), exhaustive, runs: 100 },
      'Wrap only its dependencies',
    ],
    [
      'calls to a real dependency are synchronous',
      {
        object: (slow) => {
          const db = slow({ read: () => 1 }, { real: true });
          return { op: () => db.read() };
        },
        exhaustive,
      },
      'never overlapped',
    ],
    [
      'asynchronous calls never overlap',
      { object: () => ({ op: () => racyIncrement(new Counter()) }), exhaustive },
      'never overlapped',
    ],
  ])('the result is inconclusive if %s', { tags: 'slow' }, async (_, options, reason) => {
    vi.spyOn(console, 'warn').mockReturnValue();
    const result = search(options);
    await expect(result).rejects.toThrow(reason);
    await expect(result).rejects.toBeInstanceOf(InconclusiveError);
    await expect(search({ ...options, allowInconclusive: true })).resolves.toHaveProperty('runs');
  });

  it('the result is inconclusive if calls return after their run has ended', async () => {
    const waiting: (() => void)[] = [];
    const object = () => {
      for (const resume of waiting.splice(0)) resume();
      let calls = 0;
      return { op: () => calls++ > 0 && new Promise<void>((resume) => waiting.push(resume)) };
    };
    await expect(search({ object })).rejects.toThrow('op returned after its run had ended');
  });

  it.each<[string, Options]>([
    ['one client and final calls', { clients: 1, then: { op: [] } }],
    ['a synchronous object', { object: () => ({ op: () => 1 }), exhaustive, ...declared }],
    [
      'async methods that never await',
      { object: () => ({ op: async () => 1 }), exhaustive, ...declared },
    ],
    [
      'an expected error',
      { object: throwing(new Error('no')), reference: throwing(new Error('no')), inMemory: true },
    ],
    ['a single requested run', { runs: 1, object: (slow) => atomic(slow, { fails: true }) }],
  ])('the search passes with %s', async (_, options) => {
    expect((await search(options)).evidence?.completed).toBeGreaterThan(0);
  });

  it('prints a summary of runs, operations, overlaps and faults', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    await search({ name: 'n', object: (slow: Slow) => atomic(slow, { fails: true }) });
    expect(write).toHaveBeenCalledExactlyOnceWith(
      expect.stringMatching(
        /^race "n": passed, 30 runs, \d+ of \d+ operations completed, \d+ overlapped, \d+ faults applied\n {2}1 of 1 pair finished\n$/,
      ),
    );
  });
});

describe('race options', () => {
  it.each([
    [{ input: String }, '`input` has no effect without `model`'],
    [{ replay: '[["op"]]' }, '`runs`, `seed` have no effect with `replay`'],
    [{ exhaustive, clients: 4 }, '`clients`, `seed` have no effect when `exhaustive`'],
    [{ object: (slow: Slow) => atomic(slow, { timeoutMs: 1 }) }, 'without `real: true`'],
  ])('warns once about the ineffective options %o', async (options, warning) => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    await search(options);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(warning));
  });

  it.each([
    [{ lateMs: -1 }, '`lateMs` must be at least 0, not -1'],
    [{ keep: true }, '`keep` must be a directory path or false'],
    [{ allowInconclusive: 'yes' }, 'must be a boolean, not "yes"'],
    [{ exhaustive: [['op']] }, '`exhaustive` must be true or a list'],
    [{ exhaustive: [[['typo']]] }, 'has no method typo. Available methods: op'],
    [{ object: (slow: Slow) => slow(new Counter()) }, 'Available methods: get, set, increment'],
    [{ model: 'counter' }, /`model` must be an object .* but received "counter"/],
    [{ calls: { op: [fc.nat(), 'a'] } }, 'but received [<arbitrary>, "a"]'],
    [{ object: (slow: Slow) => atomic(slow, { real: 1 }) }, 'slow: `real` must be a boolean'],
  ])('rejects the invalid options %j', async (options, message) => {
    await expect(search(options)).rejects.toThrow(message);
  });

  it('triggers a timeout only if `lateMs` allows a long enough delay', async () => {
    const object = (slow: Slow) => {
      const store = slow(new Counter());
      return { op: () => Promise.race([store.get(), sleep(100)]) };
    };
    await expect(search({ object, lateMs: 200 })).rejects.toThrow('not linearizable');
    await expect(search({ object, lateMs: 10 })).resolves.toMatchObject({ runs: 30 });
  });
});

it('EvidenceCounter counts the same overlaps as a pairwise comparison', () => {
  const intervals = fc.array(fc.tuple(fc.nat(2), fc.option(fc.nat(4))));
  fc.assert(
    fc.property(intervals, (generated) => {
      const calls = generated.map(([process, length], call): ObservedCall => ({
        type: 'op',
        process,
        call,
        return: length === null ? null : call + length,
        outcome: 'completed',
      }));
      const overlapping = calls.filter((b) =>
        calls.some(
          (a) => a.process !== b.process && a.call < b.call && b.call <= (a.return ?? Infinity),
        ),
      );
      expect(new EvidenceCounter().addHistory(calls.toReversed()).evidence.overlaps).toBe(
        overlapping.length,
      );
    }),
  );
});
