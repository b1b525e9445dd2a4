// Tests the published JSON Schemas, which are generated from the schemas that the parsers use.

import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { publishedSchemas } from '../../src/builtin/published-schemas.ts';

describe('published schemas', () => {
  const ajv = new Ajv2020({ strict: false });

  it.each([...publishedSchemas()])('%s is a valid JSON Schema', (_name, text) => {
    expect(ajv.validateSchema(JSON.parse(text) as object)).toBe(true);
  });

  it('the scenario schema lists its required fields and describes its properties', () => {
    const schema = JSON.parse(publishedSchemas().get('scenario.schema.json') ?? '') as {
      $schema: string;
      required: string[];
      properties: Record<string, { description?: string }>;
    };
    expect(schema.$schema).toBe('https://json-schema.org/draft/2020-12/schema');
    expect(schema.required).toStrictEqual(['format', 'replicas', 'clients']);
    expect(schema.properties['replicas']).toStrictEqual({
      type: 'integer',
      minimum: 1,
      maximum: 9,
      description: 'Number of initial voters.',
    });
  });
});
