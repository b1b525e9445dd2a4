/**
 * Type tests for `race`. `npm run typecheck` fails if the compiler accepts any of these mistakes.
 */

import * as fc from 'fast-check';
import { kvModel } from '../../src/index.ts';
import { race, resultOf } from '../../src/race/index.ts';
import { CachedStore } from '../example/cached-store.ts';

const database = { get: async () => null, put: async () => undefined };
const object = (): CachedStore => new CachedStore(database);

export const mistakes = [
  // @ts-expect-error a number where the method takes a string
  () => race({ object, calls: { get: [fc.nat()] } }),
  // @ts-expect-error no such method
  () => race({ object, calls: { get: [fc.string()], fetch: [fc.string()] } }),
  // @ts-expect-error an argument is missing
  () => race({ object, calls: { put: [fc.string()] } }),
  // @ts-expect-error get must return a string or null
  () => race({ object, calls: { get: [fc.string()] }, reference: () => ({ get: () => 5 }) }),
  // @ts-expect-error the kv model has no numeric results
  () => race({ object: () => ({ get: async () => 5 }), calls: { get: [] }, model: kvModel }),
  // @ts-expect-error the model takes no such input
  () => race({ object, calls: { get: [fc.string()] }, model: kvModel, input: () => 5 }),
];

const shop = () => ({
  create: async (): Promise<{ id: number; lines: { sku: string }[] } | 'closed'> => 'closed',
  post: async () => new Response(),
  pay: async (id: number) => id > 0,
  find: async (sku: string) => sku,
});

export const references = [
  () => race({ object: shop, calls: { pay: [resultOf('create', 'id')] } }),
  () => race({ object: shop, calls: { pay: [resultOf('post', 'body.id')] } }),
  () => race({ object: shop, calls: { find: [resultOf('create', 'lines.0.sku')] } }),
  () => race({ object: shop, calls: {}, setup: [['create'], ['pay', resultOf('create', 'id')]] }),
  // @ts-expect-error no such method
  () => race({ object: shop, calls: { pay: [resultOf('open', 'id')] } }),
  // @ts-expect-error the field is a number
  () => race({ object: shop, calls: { find: [resultOf('create', 'id')] } }),
  // @ts-expect-error the whole result is no number
  () => race({ object: shop, calls: { pay: [resultOf('create')] } }),
  // @ts-expect-error pay takes a number
  () => race({ object: shop, calls: {}, setup: [['pay', 'x']] }),
  // @ts-expect-error no such field
  () => race({ object: shop, calls: {}, setup: [['pay', resultOf('create', 'key')]] }),
];
