// Updates the expected result or the schedule in a scenario file, preserving the rest of the file,
// including comments.

import { isDeepStrictEqual } from 'node:util';
import { isMap, isScalar, parseDocument, visit } from 'yaml';
import { formatScenario, parseScenario } from '../../builtin/scenario-format.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { withExpectation } from '../../lab/run/record.ts';
import type { Expectation, Scenario } from '../../lab/scenario/scenario.ts';
import { CliError } from '../../runner/errors.ts';
import { withPlaceholders } from 'linlab/porcupine/internal/text';

function formatInline(expected: Expectation): string {
  const members = Object.entries(withPlaceholders(expected)).map(
    ([key, value]) => `${JSON.stringify(key)}: ${JSON.stringify(value)}`,
  );
  return `{ ${members.join(', ')} }`;
}

/** Returns the start and end offsets of the `expected` value, or null if the key is absent. */
function findExpectedRange(text: string): readonly [number, number] | null {
  const { contents } = parseDocument(text);
  if (!isMap(contents)) return null;
  for (const { key, value } of contents.items) {
    const isExpectedKey = isScalar(key) && key.value === 'expected';
    const hasRange =
      isExpectedKey && typeof value === 'object' && value !== null && 'range' in value;
    if (hasRange && Array.isArray(value.range))
      return [Number(value.range[0]), Number(value.range[1])];
  }
  return null;
}

function insert(text: string, value: string): string {
  const isJson = text.trimStart().startsWith('{');
  if (!isJson) return `${text.trimEnd()}\nexpected: ${value}\n`;
  const end = text.lastIndexOf('}');
  const before = text.slice(0, end).trimEnd();
  return `${before},\n  "expected": ${value}\n${text.slice(end)}`;
}

/**
 * Returns the scenario file's text with a new `expected` value. Throws InputError if `text` is not
 * a valid scenario.
 */
export function withExpected(text: string, fileName: string, expected: Expectation): string {
  const scenario = parseScenario(text, fileName);
  if (text === formatScenario(scenario)) return formatScenario({ ...scenario, expected });
  const range = findExpectedRange(text);
  if (range === null) return insert(text, formatInline(expected));
  const [start, end] = range;
  // The range of a YAML block value includes its trailing newline, which must be preserved.
  const space = /\s*$/.exec(text.slice(start, end))?.[0] ?? '';
  return text.slice(0, start) + formatInline(expected) + space + text.slice(end);
}

/**
 * Returns the scenario file's text with its clients, faults, noise, seed and overrides replaced by
 * those of `variation`. In a YAML file, comments outside the changed fields are preserved.
 */
export function withSchedule(text: string, fileName: string, variation: Scenario): string {
  const saved = parseScenario(text, fileName);
  if (text.trimStart().startsWith('{')) return formatScenario({ ...saved, ...variation });
  const document = parseDocument(text);
  // Expand YAML aliases first, because an alias may refer to a field that is about to be replaced.
  visit(document, { Alias: (_, alias) => document.createNode(alias.toJS(document)) });
  for (const key of ['clients', 'faults', 'noise', 'seed', 'overrides'] as const) {
    if (isDeepStrictEqual(saved[key], variation[key])) continue;
    document.set(
      key,
      document.createNode(withPlaceholders(variation[key]), { aliasDuplicateObjects: false }),
    );
  }
  return document.toString();
}

/** Returns the `expected` block that matches a run. Throws CliError if the run has no trace hash. */
export function expectationOf(record: RunRecord): Expectation {
  const { expected } = withExpectation(record).scenario;
  if (record.traceHash !== null && expected !== undefined) return expected;
  const text = `cannot record an expected result, because runs on host ${record.host} are not deterministic. Use a deterministic --host such as sim.`;
  throw new CliError('arguments', text, '--host');
}
