// Whether programs find in today's outputs what they found in those of a release. All that a release said of a
// field has to hold; fields that it did not have may come, though its schemas do not know them.

import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { ValidateFunction } from 'ajv/dist/2020.js';
import { unzipSync } from 'fflate';
import { pathIn } from './releases.ts';

export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

/** The format in which a cluster writes rises, as its type in declarations/ says. */
const isOfFormat = (name: string, value: Json): boolean =>
  name === 'format' && JSON.stringify(value).startsWith('{"type":"number","enum":[1,2');

/** The same schema where fields may come. */
function opened(schema: Json): Json {
  if (Array.isArray(schema)) return (schema as readonly Json[]).map(opened);
  if (typeof schema !== 'object' || schema === null) return schema;
  const parts = Object.entries(schema).filter(
    ([name, value]) => name !== 'additionalProperties' || value !== false,
  );
  return Object.fromEntries(
    parts.map(([name, value]) => [
      name,
      isOfFormat(name, value) ? { type: 'number' } : opened(value),
    ]),
  );
}

interface Schemas {
  /** File names without `.schema.json`, such as `scenario`. */
  readonly names: readonly string[];
  /** Compiles the schema on first use, because compiling all of them takes seconds. */
  get(name: string): ValidateFunction | undefined;
}

export function schemasOf(release: string): Schemas {
  const ajv = new Ajv2020({
    strict: false,
    validateFormats: false,
    validateSchema: false,
    allErrors: true,
    code: { optimize: false },
  });
  const files = unzipSync(readFileSync(pathIn(release, 'files/schemas.zip')));
  const names = Object.keys(files).map((file) => file.replace('.schema.json', ''));
  for (const name of names) {
    const schema = JSON.parse(new TextDecoder().decode(files[`${name}.schema.json`])) as Json;
    ajv.addSchema(opened(schema) as object, name);
  }
  return { names, get: (name) => ajv.getSchema(name) };
}

const kindOf = (value: Json): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

/** Fields of an object of then that one of now lacks, or has as something else; for outputs without a schema. */
export function lost(then: Json, now: Json | undefined, path = ''): string[] {
  if (then === null) return now === undefined ? [`${path} is gone`] : [];
  if (now === undefined) return [`${path} is gone`];
  if (kindOf(then) !== kindOf(now)) return [`${path} was ${kindOf(then)}, and is ${kindOf(now)}`];
  if (typeof then !== 'object') return [];
  // Lists of sentences or IDs may change their length.
  if (Array.isArray(then) && then.length > 1 && typeof then[0] !== 'object')
    return lost(then.slice(0, 1), now, path);
  const today = now as { readonly [name: string]: Json };
  return Object.entries(then as object).flatMap(([name, value]: [string, Json]) =>
    lost(value, namesakeIn(now, value) ?? today[name], `${path}/${name}`),
  );
}

/** Lists of things that have names may get new ones anywhere. */
function namesakeIn(now: Json, then: Json): Json | undefined {
  const nameOf = (one: Json): unknown => (one as { readonly name?: unknown } | null)?.name;
  if (!Array.isArray(now) || nameOf(then) === undefined) return undefined;
  return (now as readonly Json[]).find((one) => nameOf(one) === nameOf(then));
}
