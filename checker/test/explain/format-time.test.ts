import { describe, expect, it } from 'vitest';
import type { TimeFormatOptions } from '../../src/explain/format-operation.ts';
import { checkSessionGuarantees, explain, kvModel } from '../../src/index.ts';
import { parseKv } from '../notation.ts';

const history = parseKv('a: put x 1 [0,1]; a: get x -> absent [2,3]');
const formatTime = (time: number): string => `${time} ticks`;

describe.each<[string, (options: TimeFormatOptions) => unknown]>([
  ['explain', (options) => explain(kvModel, history, options)],
  ['checkSessionGuarantees', (options) => checkSessionGuarantees(history, options)],
])('%s', (_, check) => {
  it('formats timestamps with `formatTime`', () => {
    expect(JSON.stringify(check({ formatTime }))).toContain('2 ticks');
  });
});
