import { expect, it } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { programWith } from './programs.ts';
import { scenarioWith } from './systems.ts';

const STORE = `const fs = require('fs'), file = process.argv[3] + '/data';
  let parse = JSON.parse, missing = () => '';
  const handle = (key, value) => value
    ? fs.writeFileSync(file, JSON.stringify(value))
    : fs.existsSync(file) ? parse(fs.readFileSync(file)) : missing();`;

const SCENARIO = scenarioWith(
  ['a', 'b'].map((value) => ({ afterMs: 100, kind: 'append', key: 'x', value })),
  { faults: [{ kind: 'crash', target: 0, atMs: 150, forMs: 10, point: { call: 'open' } }] },
);

it.each([
  ['liveness', 'it stays unreadable', ''],
  ['crash', 'a periodic job crashes on it', `setInterval(() => handle('x'), 120_000)`],
  ['unknown', 'a read of no data fails too', 'missing = null'],
  ['unknown', 'a read of intact data fails too', 'parse = null'],
])('a file that a crash emptied gives the result %s if %s', async (result, _, change) => {
  const outcome = await withSystem(programWith(STORE + change).system, 'sim', (running) =>
    running.execute(SCENARIO),
  );
  const { anomaly, verdict } = checkRun(outcome);
  expect(anomaly ?? verdict).toBe(result);
});
