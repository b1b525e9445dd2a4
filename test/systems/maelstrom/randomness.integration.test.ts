import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { fromRoot } from '../../../src/platform/source-bundle.ts';
import { clockScript } from '../../../src/systems/maelstrom/clock-script.ts';

const PROGRAM = `
  const [script, generator] = process.argv.slice(1).map(require);
  script.installSimulation({ schedule: () => () => {}, now: () => 0 }, generator(() => 2 ** 40 + 7));
  const { randomBytes, randomFill, randomInt, randomUUID, webcrypto } = require('node:crypto');
  const bytes = Buffer.alloc(3);
  randomFill(bytes, 1, () => {});
  console.log(JSON.stringify([
    bytes.toString('hex'), Math.random(), randomUUID(), randomBytes(3).toString('hex'),
    randomInt(5, 1000), webcrypto.getRandomValues(new Uint16Array(1))[0],
  ]));`;

it('a seed gives a node the random values that its saved findings depend on', () => {
  const modules = [clockScript(), fromRoot('src/systems/maelstrom/generator.cjs')];
  const output = execFileSync(process.execPath, ['-e', PROGRAM, ...modules], { encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual([
    '00d5bd',
    0.5733486288144671,
    'f78c51e8-b10f-41cc-acf6-ea07f5174481',
    'a1224a',
    405,
    59987,
  ]);
});
