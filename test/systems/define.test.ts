import fc from 'fast-check';
import { defineSystem, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';

const key = fc.constantFrom('x', 'y');
const definition = {
  name: 'store',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  open: () => new Map<string, string>(),
};
const { operations } = defineSystem(definition);

it('generates operations deterministically, with a unique value for each fresh() argument', () => {
  const generated = Array.from({ length: 20 }, (_, nth) => operations?.draw('put', nth, nth));
  expect(operations?.kinds).toEqual(['get', 'put']);
  expect(generated).toEqual(
    Array.from({ length: 20 }, (_, nth) => operations?.draw('put', nth, nth)),
  );
  expect(new Set(generated.map((operation) => operation?.['value'])).size).toBe(20);
  expect(new Set(generated.map((operation) => operation?.['key']))).toEqual(new Set(['x', 'y']));
});

it('shrinks arguments with fast-check but leaves fresh() values unchanged', () => {
  const simpler = [...(operations?.simpler({ kind: 'put', key: 'y', value: '7.' }) ?? [])];
  expect(simpler).toEqual([{ kind: 'put', key: 'x', value: '7.' }]);
});

it('validates operations and identifies the read-only ones', () => {
  const problems = [
    { kind: 'put', key: 'x', value: 'anything' },
    { kind: 'put', key: 'x' },
    { kind: 'get', key: 'x', at: 3 },
    { kind: 'drop' },
  ].map((operation) => operations?.problemWith(operation));
  expect(problems).toEqual([
    null,
    'put is missing arguments: value',
    'get has unknown arguments: at (expected key)',
    'unknown operation "drop" (expected one of: get, put)',
  ]);
  expect(operations?.isReadOnly({ kind: 'get', key: 'x' })).toBe(true);
  expect(operations?.isReadOnly({ kind: 'put', key: 'x', value: '1' })).toBe(false);
});

it.each([
  [{ name: 'my store' }, '`name` must contain only letters'],
  [{ model: {} }, '`model` must be a model'],
  [{ model: 'kv' }, "but is 'kv'"],
  [{ operations: { put: { value: fresh } } }, 'but is [Function: fresh]. Call the function'],
  [{ operations: {} }, '`operations` must declare at least one operation'],
  [{ operations: { get: { key: 'x' } } }, 'operations.get.key must be a fast-check arbitrary'],
  [{ operations: { get: { kind: key } } }, '`kind` is reserved'],
  [
    { operations: { add: { to: fc.constant(new Date(0)) } } },
    'operations.add.to must generate JSON-serializable values',
  ],
  [{ open: undefined }, '`open` or `command` is required'],
])('defineSystem rejects a definition with %j', (change, text) => {
  expect(() => defineSystem({ ...definition, ...change } as never)).toThrow(text);
});

it('defineSystem names a misspelled required option', () => {
  const { operations: operation, ...rest } = definition;
  expect(() => defineSystem({ ...rest, operation } as never)).toThrow(
    'unknown option `operation`. Did you mean `operations`?',
  );
});

it('an operation that the model does not support is a compile-time error', () => {
  const operations = { fetch: { key } };
  // @ts-expect-error kvModel has no fetch operation.
  expect(defineSystem({ ...definition, operations }).operations?.kinds).toEqual(['fetch']);
});

it('names the missing method if the object does not implement an operation', async () => {
  const running = await defineSystem(definition).start('sim');
  const scenario = { format: 'linlab/scenario@1', replicas: 1, clients: [], faults: [] } as const;
  const rest = { noise: null, seed: 0, overrides: [], progressWithinMs: null };
  await expect(running.execute({ ...scenario, ...rest })).rejects.toThrow(
    'open() failed to create the object: the object has no method put. Add the method, or define `perform` to execute the operation',
  );
});

it('defineSystem creates a process system when `command` is set', () => {
  const program = defineSystem({
    name: 'server',
    model: kvModel,
    operations: definition.operations,
    command: 'python3 server.py {port} {dir}',
    perform: async ({ url, signal }, { kind, key: name }) => {
      return (await fetch(`${url}/${kind}/${name}`, { signal })).text();
    },
  });
  expect(program.hosts).toEqual(['live']);
  expect(program.operations?.kinds).toEqual(['get', 'put']);
});
