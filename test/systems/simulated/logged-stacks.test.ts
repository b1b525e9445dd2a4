// The stacks in a node's output name the lines of its TypeScript source.
// @module-tag conformance

import { expect, it } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { programWith } from './programs.ts';
import { scenarioWith } from './systems.ts';

const SOURCE = `interface Ledger {
  isOpen: boolean;
}

// The compiled code lacks the lines above.
function open(): Ledger {
  throw new Error('closed');
}
`;

it.each([
  ['logs an error', 'try { open() } catch (error) { console.log(error) }'],
  [
    'logs a stack as JSON',
    'try { open() } catch ({ stack }) { console.log(JSON.stringify({ stack })) }',
  ],
  ['has an uncaught exception', 'setImmediate(() => open())'],
])('a node that %s names the line of the source', async (_, use) => {
  const { system, write } = programWith("const { handle } = require('./app (1)/main.ts')");
  write('app (1)/main.ts', `${SOURCE}export const handle = () => { ${use} };`);
  const scenario = scenarioWith([{ kind: 'get', key: 'x' }]);
  const { log = [] } = await withSystem(system, 'sim', (running) => running.execute(scenario));
  expect(log.map(({ text }) => text).join()).toMatch(/at open \(.*?main\.ts:7:9\).*main\.ts:9:/);
});
