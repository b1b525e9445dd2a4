/**
 * The worker thread of the mutation test runner. It loads the bundled tests with a minimal
 * replacement for vitest, and runs them against each mutant until one fails. Fast tests that often
 * kill mutants run first.
 */

import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { format } from 'node:util';
import { Script } from 'node:vm';
import { parentPort, workerData } from 'node:worker_threads';
import fastCheck from 'fast-check';
import {
  ASYMMETRIC_MATCHERS_OBJECT,
  chai,
  JestAsymmetricMatchers,
  JestChaiExpect,
  JestExtend,
} from '@vitest/expect';
import { fn, restoreAllMocks, spyOn } from '@vitest/spy';

chai.use(JestExtend);
chai.use(JestChaiExpect);
chai.use(JestAsymmetricMatchers);

const expect = Object.assign(
  (value, message) => chai.expect(value, message),
  chai.expect,
  globalThis[ASYMMETRIC_MATCHERS_OBJECT],
);

/** Finds the function of a test or suite, which may follow options such as tags. */
const bodyOf = (args) => args.find((arg) => typeof arg === 'function');

/** Creates a minimal vitest API that appends each declared test to `tests`. */
function createVitestShim(tests) {
  let names = [];
  /** The `afterEach` hooks of the file being loaded. */
  let afterwards = [];
  const within = (file, collect) => {
    names = [file];
    afterwards = [];
    collect();
  };
  const describe = (name, ...rest) => {
    const [outer, collect] = [names, bodyOf(rest)];
    names = [...outer, name];
    collect();
    names = outer;
  };
  const it = (name, ...rest) => {
    const run = bodyOf(rest);
    const id = [...names, name].join(' > ');
    const duplicateCount = tests.filter(
      (test) => test.id === id || test.id.startsWith(`${id} #`),
    ).length;
    tests.push({ id: duplicateCount === 0 ? id : `${id} #${duplicateCount}`, run, afterwards });
  };
  const noop = () => undefined;
  const withModifiers = (declare) =>
    Object.assign(declare, {
      each:
        (rows) =>
        (name, ...rest) => {
          for (const row of rows) {
            const list = Array.isArray(row) ? row : [row];
            declare(formatTitle(name, list), () => bodyOf(rest)(...list));
          }
        },
      skip: noop,
      skipIf: (condition) => (condition ? noop : declare),
    });
  return {
    within,
    describe: withModifiers(describe),
    it: withModifiers(it),
    expect,
    vi: { fn, spyOn, restoreAllMocks },
    afterAll: noop,
    afterEach: (hook) => void afterwards.push(hook),
  };
}

function formatTitle(name, [first, ...others]) {
  if (typeof first === 'object' && first !== null && /\$\w/.test(name)) {
    return name.replaceAll(/\$(\w+)/g, (_, field) => String(first[field]));
  }
  const count = name.match(/%[a-z]/g)?.length ?? 0;
  return format(name, ...[first, ...others].slice(0, count));
}

/** Wraps fast-check so that it stops at the first failure without shrinking. */
function withoutShrinking(fc) {
  const assert = (property, parameters) =>
    fc.assert(property, { ...parameters, endOnFailure: true });
  return { ...fc, assert };
}

const script = new Script(`(require) => {${workerData.code}\n}`, { filename: 'tests.cjs' });
const requirePackage = createRequire(resolve('package.json'));
const quickFastCheck = withoutShrinking(fastCheck);
/** The global object from which Stryker's instrumented code reads the active mutant. */
const strykerState = (globalThis.__stryker__ ??= {});
let loadedTests;
/** The kill count and total run time of each test, by test ID. */
const { records } = workerData;

parentPort.on('message', (request) => {
  const resultPromise = request.kind === 'dry-run' ? dryRun() : mutantRun(request);
  void resultPromise.then((result) => parentPort.postMessage(result));
});

/**
 * Runs all tests without a mutant. A test that fails, for example because its reduced random sample
 * is too small, is logged and excluded.
 */
async function dryRun() {
  const results = [];
  for (const test of collectTests()) {
    strykerState.currentTestId = test.id;
    const start = process.cpuUsage();
    const failure = await runTest(test);
    const { user, system } = process.cpuUsage(start);
    if (failure === undefined) {
      const timeSpentMs = (user + system) / 1000;
      results.push({ id: test.id, name: test.id, timeSpentMs, status: 0 });
    } else {
      process.stderr.write(`excluded because it fails without a mutant: ${test.id}: ${failure}\n`);
      delete strykerState.mutantCoverage?.perTest[test.id];
    }
  }
  strykerState.currentTestId = undefined;
  return { status: 'complete', tests: results, mutantCoverage: strykerState.mutantCoverage };
}

/**
 * Tests stay loaded between mutants, so state left by one mutant could falsely kill the next. A
 * failing test is therefore rerun without the mutant. If it still fails, the tests are reloaded and
 * the mutant is retried.
 */
async function mutantRun(request) {
  const { isStatic } = request;
  const isFresh = isStatic || loadedTests === undefined;
  if (isStatic) loadedTests = undefined;
  const result = await runTestsOnMutant(request);
  if (isStatic) loadedTests = undefined;
  if (result.status !== 'killed' || isFresh) return result;
  strykerState.activeMutant = undefined;
  strykerState.hitCount = undefined;
  const [killer] = result.killedBy;
  const test = loadedTests.find(({ id }) => id === killer);
  if ((await runTest(test)) === undefined) return result;
  loadedTests = undefined;
  return runTestsOnMutant(request);
}

async function runTestsOnMutant({ id, testFilter, hitLimit, isStatic }) {
  strykerState.hitLimit = hitLimit;
  strykerState.hitCount = hitLimit === undefined ? undefined : 0;
  strykerState.activeMutant = isStatic ? id : undefined;
  try {
    loadedTests ??= collectTests();
  } catch (error) {
    return { status: 'killed', killedBy: [], failureMessage: String(error), nrOfTests: 0 };
  }
  const tests = prioritizeTests(loadedTests, testFilter);
  strykerState.activeMutant = id;
  for (const [index, test] of tests.entries()) {
    const start = performance.now();
    const failure = await runTest(test);
    recordTestRun(test.id, performance.now() - start, failure !== undefined);
    if (strykerState.hitCount > hitLimit)
      return { status: 'timeout', reason: `the mutated code ran more than ${hitLimit} times` };
    if (failure === undefined) continue;
    const nrOfTests = index + 1;
    return { status: 'killed', killedBy: [test.id], failureMessage: failure, nrOfTests };
  }
  return { status: 'survived', nrOfTests: tests.length };
}

function collectTests() {
  const tests = [];
  const vitest = createVitestShim(tests);
  script.runInThisContext()((name) => {
    if (name === 'vitest') return vitest;
    return name === 'fast-check' ? quickFastCheck : requirePackage(name);
  });
  return tests;
}

function recordTestRun(id, ms, isKill) {
  const { kills, totalMs } = records.get(id) ?? { kills: 0, totalMs: 0 };
  const record = { kills: kills + (isKill ? 1 : 0), totalMs: totalMs + ms };
  records.set(id, record);
  parentPort.postMessage({ id, record });
}

/** Sorts the tests by run time per kill, lowest first (Smith's rule). */
function prioritizeTests(tests, filter) {
  const covering = filter === undefined ? undefined : new Set(filter);
  return tests
    .filter(({ id }) => covering?.has(id) ?? true)
    .map((test) => ({ test, price: timePerKill(test.id) }))
    .toSorted((a, b) => a.price - b.price)
    .map(({ test }) => test);
}

function timePerKill(id) {
  const { kills, totalMs } = records.get(id) ?? { kills: 0, totalMs: 0 };
  return (totalMs + 5) / (kills + 0.1);
}

/** Runs a test and returns its failure message, or undefined if it passes. */
async function runTest({ run, afterwards }) {
  try {
    await run();
  } catch (error) {
    return String(error?.message ?? error).slice(0, 300) || 'failed';
  } finally {
    for (const hook of afterwards) hook();
  }
  return undefined;
}
