// Tests that each public function rejects an option that it would otherwise ignore.

import { expect, it } from 'vitest';
import {
  checkSystem,
  deployedStore,
  httpSystem,
  kvpaxos,
  listAppend,
  runCampaign,
  runSqlTransaction,
  searchVariations,
  testSystem,
} from '../../src/index.ts';
import { mapSystem, requestFor } from '../lab/campaign/map-system.ts';

const SERVER = { open: undefined, command: 'server', perform: (): null => null };
const UNSUPPORTED = { faults: [], strategies: ['random-walk', 'pct'] };

it.each([
  [{ fault: ['crash'] }, 'unknown option `fault`. Did you mean `faults`?'],
  [{ open: undefined, comand: 'server' }, 'Did you mean `command`?'],
  [{ timeoutMs: 5 }, '`timeoutMs` applies only to a system with `node` or `command`'],
  [{ command: 'server', perform: (): null => null }, '`open` applies only to an in-process object'],
  [{ object: () => ({}) }, '`object` replaces `open`'],
  [{ ...SERVER, command: undefined, node: { entry: 'a.js', arg: [] } }, 'Did you mean `args`?'],
  [{ ...SERVER, roles: { db: { command: 'db', listen: false } } }, 'Did you mean `listens`?'],
  [{ ...SERVER, customFaults: { a: { apply() {}, und() {} } } }, 'Did you mean `undo`?'],
])('defineSystem rejects %j', (changes, text) => {
  expect(() => mapSystem(changes)).toThrow(text);
});

it.each<[object, string]>([
  [{ replicas: 3 }, '`replicas`: map sets its own number of nodes'],
  [{ allowInconclusve: true }, 'Did you mean `allowInconclusive`?'],
  [{ backend: null }, 'unknown option `backend`'],
  [{ host: 'live' }, 'map runs only on sim'],
  [{ casesMax: '5' }, '`casesMax` must be a non-negative integer or null'],
  [{ guarantees: ['linearisable'] }, '`guarantees` must be a list from'],
  [{ limits: { fault: [] } }, 'Did you mean `faults`?'],
  [{ limits: { faults: ['clock'] } }, "fault 'clock'"],
  [{ system: mapSystem(SERVER), host: 'live', limits: UNSUPPORTED }, 'map supports only'],
])('runCampaign rejects %j', async (changes, text) => {
  await expect(runCampaign(requestFor(mapSystem(), changes))).rejects.toThrow(text);
});

const system = mapSystem();
const variant = { name: 'a', description: 'a', expected: 'violation' };
const put = { request: 'PUT /{key}', answers: { 204: null } };

it.each<[string, (options: never) => unknown, object, string]>([
  ['testSystem', (options) => testSystem(system, options), { case: 5 }, 'Did you mean `cases`?'],
  ['testSystem', (options) => testSystem(mapSystem(SERVER), options), UNSUPPORTED, 'supports only'],
  ['checkSystem', (host) => checkSystem(system, host), { host: 'sim' }, '`host` must be one of'],
  ['searchVariations', searchVariations, { system, runMax: 1 }, 'Did you mean `runsMax`?'],
  ['httpSystem', httpSystem, { name: 'a', operations: { put }, node_: 1 }, 'Did you mean `node'],
  ['kvpaxos', kvpaxos, { ...variant, rule: {} }, 'Did you mean `rules`?'],
  ['kvpaxos', kvpaxos, { ...variant, rules: { mayAcept: 1 } }, 'Did you mean `mayAccept`?'],
  ['deployedStore', deployedStore, { nodes: 5 }, 'Valid options: none'],
  ['listAppend', listAppend, { isolation: 'serializable', key: 1 }, 'Did you mean `keys`?'],
  [
    'runSqlTransaction',
    (dialect) => runSqlTransaction({ steps: [], pausesMs: [] }, dialect),
    { isOrderd: false },
    'Did you mean `isOrdered`?',
  ],
])('%s rejects a wrong option (%#)', async (_name, call, options, text) => {
  await expect(async () => call(options as never)).rejects.toThrow(text);
});
