// Validates a scenario against its system. Unknown operations and names are errors, and entries
// that can never take effect are warnings.

import { InputError } from '../../base/input-error.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import {
  isParseFailure,
  lineAndColumn,
  parseWithOffsets,
  stripBom,
} from '../../lab/scenario/parse-document.ts';
import type { ScenarioProblem } from '../../lab/scenario/vocabulary.ts';
import { findIneffectiveFields, findUnknownNames } from '../../lab/scenario/vocabulary.ts';
import type { Workspace } from '../workspace.ts';
import { warn } from '../workspace.ts';

/** The file that a scenario was loaded from. */
export interface ScenarioSource {
  readonly file: string;
  readonly text: string;
  /** The property path to the scenario within the file. Empty unless the file is a run record. */
  readonly path: readonly PropertyKey[];
}

type Problem = InputError['problems'][number];

function locateProblems(source: ScenarioSource, issues: readonly ScenarioProblem[]): Problem[] {
  const text = stripBom(source.text);
  // Only source positions are needed here. Passing `true` stops the parser from rejecting numbers
  // that would lose precision.
  const located = parseWithOffsets(text, source.file, true);
  return issues.map(({ path, text: message }) => {
    const fullPath = [...source.path, ...path];
    const offset = isParseFailure(located) ? 0 : located.valueAt(fullPath);
    const field = fullPath.map(String).join('.');
    return {
      ...lineAndColumn(text, offset),
      field,
      expected: message,
      text: `${field}: ${message}`,
    };
  });
}

/** Finds the operations in a scenario that the system does not support. */
function unknownOperations(
  { clients, format }: Scenario,
  { name, operations: supported }: SystemUnderTest,
): ScenarioProblem[] {
  if (supported === undefined) {
    const isKvpaxosScenario = format !== SYSTEM_SCENARIO_FORMAT;
    return isKvpaxosScenario
      ? []
      : [
          {
            path: ['format'],
            text: `this scenario was written for a different kind of system than ${name}; select the matching system with --system`,
          },
        ];
  }
  return clients.flatMap(({ operations }, client) =>
    operations.flatMap(({ operation }, index) => {
      const text = supported.problemWith(operation);
      const path = ['clients', client, 'operations', index, 'operation'];
      return text === null ? [] : [{ path, text }];
    }),
  );
}

/** Maximum number of problems to list. Further problems are only counted. */
const LISTED_MAX = 10;

/**
 * Throws InputError if a scenario uses operations or names that the system does not support. Prints
 * a warning for each entry that can never take effect.
 */
export function checkVocabulary(
  io: Workspace,
  source: ScenarioSource,
  scenario: Scenario,
  system: SystemUnderTest,
): void {
  const { file } = source;
  const { vocabulary = {} } = system;
  const unknown = [
    ...unknownOperations(scenario, system),
    ...findUnknownNames(scenario, vocabulary),
  ];
  const [first, ...others] = locateProblems(source, unknown.slice(0, LISTED_MAX));
  if (first !== undefined) {
    throw new InputError(file, [first, ...others], unknown.length - 1 - others.length);
  }
  const ineffective = findIneffectiveFields(scenario, vocabulary);
  if (ineffective.length === 0) return;
  for (const { line, column, text } of locateProblems(source, ineffective.slice(0, LISTED_MAX))) {
    warn(io, `${file}:${String(line)}:${String(column)}: ${text}`);
  }
  const omitted = ineffective.length - LISTED_MAX;
  if (omitted > 0)
    warn(io, `${file}: … and ${String(omitted)} more entries that can never take effect`);
}
