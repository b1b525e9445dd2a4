/**
 * Compares the built command with Porcupine. A cold run is a new process that reads and checks a file.
 * A warm run is only the check, after warm-up. Both are in CPU time. Run `npm run build` first.
 *
 * Usage: PORCUPINE=/path/to/driver npm run bench -- cold
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkable, readHistory } from '../src/formats/index.ts';
import type { ClassName } from '../test/generate/generate.ts';
import { generate } from '../test/generate/generate.ts';
import { checkOperations } from '../src/index.ts';
import { linHistText } from './peer-files.ts';
import { startPorcupine } from './peers.ts';

const NODE = JSON.stringify(process.execPath);
const PACKAGE = JSON.stringify(join(import.meta.dirname, '..'));
const CHECK = `${NODE} ${PACKAGE}/dist/cli/porcupine-ts.js check`;
const [ROUNDS, STARTUP_ROUNDS, WARM_UP_MS, LIMIT_MS] = [3, 31, 1000, 2000];

const CASES: readonly (readonly [
  ClassName | 'repeated-appends',
  operations: number,
  clients: number,
])[] = [
  ['register-unique', 100, 5],
  ['register-unique', 1000, 10],
  ['register-unique', 10_000, 10],
  ['cas-few', 1000, 5],
  ['kv-100-keys', 100_000, 20],
  ['repeated-appends', 1000, 10],
  ['repeated-appends', 20_000, 10],
  ['queue', 1000, 10],
  ['queue-few', 1000, 2],
  ['queue-few', 1000, 1],
];

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/** Runs the commands in turn with an empty environment, and returns the median CPU ms of each. */
function measureCold(commands: readonly string[], rounds: number): number[] {
  const samples = Array.from({ length: rounds }, () =>
    commands.map((command) => {
      const { status, stderr } = spawnSync(
        'bash',
        ['--norc', '-c', `TIMEFORMAT='%3U %3S'; time ${command}`],
        { env: {}, encoding: 'utf8' },
      );
      if (status !== 0 && status !== 1) throw new Error(`${command} failed: ${stderr}`);
      return stderr.split(' ').reduce((sum, seconds) => sum + 1000 * Number(seconds), 0);
    }),
  );
  return commands.map((_, index) => median(samples.map((sample) => sample[index] ?? NaN)));
}

function textOf([kind, count, clients]: (typeof CASES)[number]): string {
  const isAppend = kind === 'repeated-appends';
  const { model, operations } = generate(isAppend ? 'kv-100-keys' : kind, {
    operations: count,
    clients,
  });
  // In lin-hist and in the driver, keys start as the empty string.
  const text = linHistText(model, operations).replace(/("get","[^"]*",null,)null/g, '$1""');
  // Mapping every token to one of a few keeps the history linearizable.
  return isAppend
    ? text.replace(/(?<=^\[\d+,"\w+","[^"]*",(?:null,)?)"[^"]*"/gm, (value) =>
        value.replace(/\d+/g, (digits) => String(Number(digits) % 3)),
      )
    : text;
}

const compare = ([ours = NaN, theirs = NaN]: readonly number[], isStopped: boolean): string =>
  `${ours.toFixed(1)} ms | ${isStopped ? 'No verdict |' : `${theirs.toFixed(1)} ms | ${(theirs / ours).toFixed(2)}`}`;

const examples = ['queue.jsonl', 'stale-read.edn'];
const [empty = NaN, ...startups] = measureCold(
  [`${NODE} -e 0`, ...examples.map((name) => `${CHECK} ${PACKAGE}/examples/${name}`)],
  STARTUP_ROUNDS,
);
for (const [index, ms] of startups.entries())
  console.log(`${examples[index]}: ${ms} CPU ms, ${(ms / empty).toFixed(1)} times node -e 0`);

const driver = process.env['PORCUPINE'];
if (driver !== undefined) {
  const [directory, peer] = [mkdtempSync(join(tmpdir(), 'cold-')), startPorcupine(driver)];
  const file = join(directory, 'history.jsonl');
  console.log(
    '| History | Operations | Clients | Cold | Porcupine | Ratio | Warm | Porcupine | Ratio |',
  );
  for (const each of CASES) {
    const text = textOf(each);
    writeFileSync(file, text);
    const { model, operations } = checkable(readHistory(text, file));
    const check = (): number => {
      const start = process.cpuUsage();
      if (checkOperations(model, operations).verdict !== 'linearizable')
        throw new Error(`${each[0]} did not pass`);
      const { user, system } = process.cpuUsage(start);
      return (user + system) / 1000;
    };
    for (let spent = 0; spent < WARM_UP_MS;) spent += check();
    await peer.load(file);
    const isStopped = (await peer.check(LIMIT_MS)).verdict !== 'ok';
    const repeats = Math.min(10, Math.ceil(100_000 / operations.length));
    const warm =
      Array.from({ length: ROUNDS * repeats }, check).reduce((a, b) => a + b) / ROUNDS / repeats;
    // The further checks of one process give the warm time of the driver.
    const drivers = (isStopped ? [] : [1, 1 + repeats]).map(
      (checks) =>
        `${driver} <<< '{"load":${JSON.stringify(file)}}${'\n{"check":0}'.repeat(checks)}'`,
    );
    const [cold = NaN, once = NaN, repeated = NaN] = measureCold(
      [`${CHECK} '${file}'`, ...drivers],
      ROUNDS,
    );
    console.log(
      `| ${each.join(' | ')} | ${compare([cold, once], isStopped)} | ${compare([warm, (repeated - once) / repeats], isStopped)} |`,
    );
  }
  peer.end();
  rmSync(directory, { recursive: true });
}
