// Checks that current JSON outputs are backward compatible with a release. Existing fields must
// keep their types, and new fields are allowed.

import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { ValidateFunction } from 'ajv/dist/2020.js';
import { unzipSync } from 'fflate';
import { releasePath } from './releases.ts';

export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

/** Matches the schema of a cluster's format version, which may increase in later releases. */
const isFormatVersion = (name: string, value: Json): boolean =>
  name === 'format' && JSON.stringify(value).startsWith('{"type":"number","enum":[1,2');

/** Returns a copy of the schema that allows additional properties and newer format versions. */
function relaxSchema(schema: Json): Json {
  if (Array.isArray(schema)) return (schema as readonly Json[]).map(relaxSchema);
  if (typeof schema !== 'object' || schema === null) return schema;
  const parts = Object.entries(schema).filter(
    ([name, value]) => name !== 'additionalProperties' || value !== false,
  );
  return Object.fromEntries(
    parts.map(([name, value]) => [
      name,
      isFormatVersion(name, value) ? { type: 'number' } : relaxSchema(value),
    ]),
  );
}

interface Schemas {
  /** File names without `.schema.json`, such as `scenario`. */
  readonly names: readonly string[];
  /** Compiles the schema on first use, because compiling all of them takes seconds. */
  get(name: string): ValidateFunction | undefined;
}

export function loadReleasedSchemas(release: string): Schemas {
  const ajv = new Ajv2020({
    strict: false,
    validateFormats: false,
    validateSchema: false,
    allErrors: true,
    code: { optimize: false },
  });
  const files = unzipSync(readFileSync(releasePath(release, 'files/schemas.zip')));
  const names = Object.keys(files).map((file) => file.replace('.schema.json', ''));
  for (const name of names) {
    const schema = JSON.parse(new TextDecoder().decode(files[`${name}.schema.json`])) as Json;
    ajv.addSchema(relaxSchema(schema) as object, name);
  }
  return { names, get: (name) => ajv.getSchema(name) };
}

const kindOf = (value: Json): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

/**
 * Lists the fields of a released output that are missing or have a different type in the current
 * output.
 */
export function findBrokenFields(released: Json, current: Json | undefined, path = ''): string[] {
  if (released === null) return current === undefined ? [`${path} was removed`] : [];
  if (current === undefined) return [`${path} was removed`];
  if (kindOf(released) !== kindOf(current))
    return [`${path} was ${kindOf(released)}, but is now ${kindOf(current)}`];
  if (typeof released !== 'object') return [];
  // Arrays of primitives may change their length, so only the first element is compared.
  if (Array.isArray(released) && released.length > 1 && typeof released[0] !== 'object')
    return findBrokenFields(released.slice(0, 1), current, path);
  const currentFields = current as { readonly [name: string]: Json };
  return Object.entries(released as object).flatMap(([name, value]: [string, Json]) =>
    findBrokenFields(value, findByName(current, value) ?? currentFields[name], `${path}/${name}`),
  );
}

/** Finds the array element with the same `name`, because new elements may be inserted anywhere. */
function findByName(current: Json, released: Json): Json | undefined {
  const nameOf = (element: Json): unknown => (element as { readonly name?: unknown } | null)?.name;
  if (!Array.isArray(current) || nameOf(released) === undefined) return undefined;
  return (current as readonly Json[]).find((element) => nameOf(element) === nameOf(released));
}
