import { expect, it } from 'vitest';
import { OutputLog } from '../../../src/systems/server/output-log.ts';

it('the listener receives the whole of a long line that arrives in parts', () => {
  const [stream, lines] = [{}, [] as string[]];
  const log = new OutputLog((line) => lines.push(line));
  const line = `${'.'.repeat(1000)} became leader`;
  for (const part of [line, '\n']) log.append(stream, part);
  expect(lines).toEqual([line]);
});
