// Generates a self-contained vitest regression test from a scenario. The test fails with the
// summary of the failure until the bug is fixed.

import { dirname, relative, resolve, sep } from 'node:path';
import { withPlaceholders } from 'linlab/porcupine/internal/text';
import type { VariationSearch } from '../../lab/replay/search.ts';
import { defaultSearchMs } from '../../lab/replay/search.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { formatScenario } from '../../builtin/scenario-format.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { isLinearizabilityOnly, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { narrateRun } from '../../builtin/reports.ts';
import { exportFor, findSystem } from '../../builtin/systems.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { CliError } from '../../runner/errors.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { writeText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { checkOutput, codeWithChecksum, isUnedited } from '../../runner/own-output.ts';

/** Number of times that the test runs the scenario on a nondeterministic host. */
const RUNS = 10;
/**
 * The generated test's timeout for replaying the scenario, excluding the time spent trying
 * variations of its schedule.
 */
const REPLAY_MS_MAX = 300_000;

/** A placeholder remains if its variable is not set, and a pass would then prove nothing. */
const SECRETS_CHECK = String.raw`  expect(JSON.stringify(scenario.clients).match(/\*{3}[A-Za-z_][\w.:]*\*{3}/g), 'set these environment variables').toBeNull();`;

export interface TestOptions extends Pick<VariationSearch, 'statesMax' | 'stepsMax'> {
  /** The scenario that the user gave, which a nearby failure may differ from. */
  readonly source: Scenario;
  /** The value of `--system`. */
  readonly module: string | undefined;
  /**
   * If the replay passes, the generated test uses these options to search for a similar schedule
   * that still fails. Null skips that search.
   */
  readonly search: Pick<VariationSearch, 'signature' | 'runsMax' | 'msMax'> | null;
  /** Whether the test fails if a saved fault does not occur. */
  readonly requiresFaults?: boolean;
}

/**
 * Generates the test's imports and the code that loads the system, either by name or from its
 * module.
 */
function importLines(
  io: Io,
  out: string,
  record: RunRecord,
  { module: modulePath, search, requiresFaults }: TestOptions,
): string[] {
  const names = `checkRun, ${requiresFaults ? 'describeUnapplied, ' : ''}parseScenario, ${search === null ? '' : 'searchVariations, '}sessionMapping, summarizeRun`;
  const { system } = record;
  const name = JSON.stringify(system);
  const toSpecifier = (path: string): string => {
    const relativePath = relative(dirname(resolve(io.cwd, out)), path)
      .split(sep)
      .join('/');
    return JSON.stringify(relativePath.split('/')[0] === '..' ? relativePath : `./${relativePath}`);
  };
  if (findSystem(system) !== undefined) {
    const provider = exportFor(system);
    return [
      `import { ${names}, ${provider.name} } from 'linlab';`,
      "import { expect, it } from 'vitest';",
      '',
      `const system = ${provider.call};`,
    ];
  }
  if (isMaelstromCommand(system)) {
    return [
      "import { fileURLToPath } from 'node:url';",
      `import { ${names}, maelstromSystem } from 'linlab';`,
      "import { expect, it } from 'vitest';",
      '',
      '// The program path is resolved relative to this directory.',
      `const folder = fileURLToPath(new URL(${toSpecifier(io.cwd)}, import.meta.url));`,
      `const system = await maelstromSystem(${name}, folder);`,
    ];
  }
  if (modulePath === undefined) {
    const text = `${system} is not a built-in system. Specify its module with --system FILE.ts.`;
    throw new CliError('arguments', text, '--system');
  }
  return [
    `import { ${names} } from 'linlab';`,
    "import { expect, it } from 'vitest';",
    `import { system } from ${toSpecifier(resolve(io.cwd, modulePath))};`,
  ];
}

/**
 * Formats text as line comments. Splits on every JavaScript line terminator, so that a
 * user-supplied key or name cannot escape the comment.
 */
function toLineComments(lines: readonly string[]): string[] {
  return lines
    .flatMap((line) => line.split(/[\n\r\u2028\u2029]/))
    .map((line) => (line === '' ? '//' : `// ${line}`));
}

/** Returns the test name, which consists of the system and the outcome of the recorded run. */
function titleOf({ judgement, system }: RunRecord): string {
  const { anomaly, verdict } = judgement;
  if (anomaly !== null) return `${system}: ${anomaly}`;
  return `${system}: a run ${verdict === 'unknown' ? 'with an unknown verdict' : 'with no violation'}`;
}

function generateTestSource(io: Io, out: string, record: RunRecord, options: TestOptions): string {
  const { expected: _, ...scenario } = record.scenario;
  const title = titleOf(record);
  const isDeterministic = record.host !== 'live';
  const guarantees = record.judgement.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
  const timeoutMs = REPLAY_MS_MAX + (options.search?.msMax ?? defaultSearchMs(record.host));
  return [
    ...toLineComments([`Generated by linlab. ${title}.`, '', ...narrateRun(record)]),
    '',
    ...importLines(io, out, record, options),
    '',
    `const SCENARIO = ${formatScenario(scenario).trimEnd()};`,
    '',
    `it(${JSON.stringify(title)}, async () => {`,
    `  const running = await system?.start(${JSON.stringify(record.host)});`,
    "  const scenario = parseScenario(JSON.stringify(SCENARIO), 'SCENARIO');",
    ...(withPlaceholders(scenario.clients) === scenario.clients ? [] : [SECRETS_CHECK]),
    ...(isDeterministic
      ? singleRunLines(guarantees, options)
      : repeatedRunLines(guarantees, options)),
    ...searchLines(record, guarantees, options),
    `}, ${String(timeoutMs)});`,
    '',
  ].join('\n');
}

/** Generates an assertion message without the final period, because vitest appends a colon. */
const messageOf = (run: string): string => `summarizeRun(${run}).replace(/[.]$/, '')`;

const MESSAGE_LINE = `const message = outcome && result && ${messageOf('{ ...outcome, scenario, judgement: result }')};`;

const UNAPPLIED = 'outcome && describeUnapplied(scenario, outcome)';
const UNAPPLIED_MESSAGE = "'inconclusive: a saved fault did not occur'";

function singleRunLines(guarantees: readonly Guarantee[], options: TestOptions): string[] {
  const { stepsMax, requiresFaults } = options;
  const fields = [
    ...(stepsMax === undefined ? [] : [`stepsMax: ${String(stepsMax)}`]),
    ...(requiresFaults ? ['deviations: true'] : []),
  ];
  const runOptions = fields.length === 0 ? '' : `, { ${fields.join(', ')} }`;
  return [
    `  const outcome = await running?.execute(scenario${runOptions});`,
    '  await running?.stop();',
    `  ${checkLine(guarantees, options)}`,
    `  ${MESSAGE_LINE}`,
    `  expect(result?.verdict, message).toBe('${isLinearizabilityOnly(guarantees) ? 'linearizable' : 'holds'}');`,
    ...(requiresFaults ? [`  expect(${UNAPPLIED}, ${UNAPPLIED_MESSAGE}).toEqual([]);`] : []),
  ];
}

/** Generates a test body that repeats the scenario, because the bug appears only in some runs. */
function repeatedRunLines(guarantees: readonly Guarantee[], options: TestOptions): string[] {
  const ifRequired = (line: string): string[] => (options.requiresFaults ? [line] : []);
  return [
    ...ifRequired('  const unapplied = [];'),
    '  try {',
    `    for (let run = 0; run < ${String(RUNS)}; run++) {`,
    '      const outcome = await running?.execute(scenario);',
    `      ${checkLine(guarantees, options)}`,
    `      ${MESSAGE_LINE}`,
    // Accept `unknown`: on a busy machine a run may not complete, which is not a bug.
    "      expect(result?.verdict, message).not.toBe('violation');",
    ...ifRequired(`      unapplied.push(${UNAPPLIED});`),
    '    }',
    '  } finally {',
    '    await running?.stop();',
    '  }',
    ...ifRequired(`  expect(unapplied, ${UNAPPLIED_MESSAGE}).toContainEqual([]);`),
  ];
}

function checkLine(guarantees: readonly Guarantee[], { statesMax }: TestOptions): string {
  const limit = statesMax === undefined ? '' : `, ${String(statesMax)}`;
  return `const result = outcome && checkRun(outcome, ${JSON.stringify(guarantees)}, sessionMapping(scenario)${limit});`;
}

function searchLines(
  { host }: RunRecord,
  guarantees: readonly Guarantee[],
  { search, statesMax, stepsMax }: TestOptions,
): string[] {
  if (search === null) return [];
  const fields = Object.entries({ host, guarantees, statesMax, stepsMax, ...search })
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${value === Infinity ? 'Infinity' : JSON.stringify(value)}`);
  return [
    '  // An unrelated change can move the schedule away from the bug, so try nearby schedules too.',
    `  const nearby = system && (await searchVariations({ system, scenario, ${fields.join(', ')} }));`,
    '  const failure = nearby?.failure ?? undefined;',
    `  expect(failure?.judgement.signature, failure && 'a nearby schedule fails: ' + ${messageOf('failure')}).toBeUndefined();`,
    "  expect(nearby?.undecided, 'inconclusive').toBeUndefined();",
    '  if (nearby?.warning) console.warn(nearby.warning);',
    ...(search.runsMax === 0
      ? []
      : [
          "  expect(nearby?.passed, 'inconclusive: no nearby schedule reached a verdict').toBeGreaterThan(0);",
        ]),
  ];
}

/** Throws CliError if `out` holds anything but an unedited test of `scenario`. */
export function checkTestPath(io: Io, out: string, scenario: Scenario): void {
  const isOwn = (_head: string, readAll: () => string): boolean => isUnedited(readAll(), scenario);
  const name = 'an unedited test that linlab generated from this scenario';
  checkOutput(io, out, { name, isOwn }, '--emit-test');
}

/** Writes the regression test to `out`. Throws CliError. */
export function emitTest(io: Io, out: string, record: RunRecord, options: TestOptions): void {
  const code = generateTestSource(io, out, record, options);
  checkTestPath(io, out, options.source);
  writeText(io, out, codeWithChecksum(code, options.source));
}
