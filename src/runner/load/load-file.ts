// Loads the input files of commands. A file's kind is detected from its content, not from its name.

import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isRaceFile, parseRaceFile } from 'linlab/porcupine/internal/page';
import type { RaceFile } from 'linlab/porcupine/internal/page';
import { InputError } from '../../base/input-error.ts';
import { findSystem } from '../../builtin/systems.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { parseScenario } from '../../builtin/scenario-format.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { declaredFormat } from '../../schemas/format.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { CliError } from '../errors.ts';
import { isFolder, readText } from '../files.ts';
import type { Workspace } from '../workspace.ts';
import { loadSystem } from './load-system.ts';
import type { ScenarioSource } from './vocabulary.ts';
import { checkVocabulary } from './vocabulary.ts';

export type FileKind = 'scenario' | 'run' | 'history' | 'campaign' | 'zoo' | 'race' | 'unknown';

const FORMAT = /^linlab\/(?:system-)?(scenario|run|history|campaign|zoo)@/;

export function detectFileKind(text: string): FileKind {
  if (isRaceFile(text)) return 'race';
  const kind = FORMAT.exec(declaredFormat(text))?.[1];
  return (kind as FileKind | undefined) ?? 'unknown';
}

/**
 * The source text of each loaded scenario. Some errors are detected only after the system is
 * loaded, and the text is needed to report their line numbers.
 */
const sources = new WeakMap<Scenario, ScenarioSource>();

function rememberSource(
  scenario: Scenario,
  file: string,
  text: string,
  ...path: string[]
): Scenario {
  sources.set(scenario, { file, text, path });
  return scenario;
}

const EXAMPLE = `A valid scenario for kvpaxos looks like this. Other systems use ${SYSTEM_SCENARIO_FORMAT}.

format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: a }
      - { afterMs: 100, operation: { kind: get, key: x } }
faults:
  - { kind: crash, target: r1, atMs: 50, forMs: 200 }`;

/** Parses a scenario. If the file has no scenario `format`, the error starts by saying so. */
function readScenario(text: string, file: string): Scenario {
  try {
    return rememberSource(parseScenario(text, file), file, text);
  } catch (error) {
    const hasWrongFormat =
      error instanceof InputError && error.problems.some(({ field }) => field === 'format');
    if (!hasWrongFormat || detectFileKind(text) === 'scenario') throw error;
    const summary = `${file} is not a scenario file. Pass a file from a campaign's findings/ directory, or correct these fields:`;
    throw new CliError(
      'input',
      `${summary}\n${error.message}\n\n${EXAMPLE}`,
      `${error.file}:${String(error.line)}:${String(error.column)}`,
    );
  }
}

/** Loads the schemas of run records, which take long to build, and parses one. Rejects with `InputError`. */
export async function readRun(text: string, file: string): Promise<RunRecord> {
  const { parseRun } = await import('../../builtin/formats.ts');
  return parseRun(text, file);
}

/**
 * Checks that the system defines every operation, message kind and other name that a loaded
 * scenario refers to. Throws InputError.
 */
export function checkScenarioNames(
  io: Workspace,
  scenario: Scenario,
  system: SystemUnderTest,
): void {
  const source = sources.get(scenario);
  if (source !== undefined) checkVocabulary(io, source, scenario, system);
}

const LISTED_MAX = 10;

function directoryError(io: Workspace, directory: string): CliError {
  const findings = join(directory, 'findings');
  const folder =
    existsSync(resolve(io.cwd, findings)) && isFolder(io, findings) ? findings : directory;
  const names = readdirSync(resolve(io.cwd, folder))
    .filter((name) => /\.(?:json|ya?ml)$/.test(name))
    .sort();
  const lines = names.slice(0, LISTED_MAX).map((name) => `\n  ${join(folder, name)}`);
  if (names.length > LISTED_MAX) lines.push(`\n  … and ${String(names.length - LISTED_MAX)} more`);
  const advice =
    names.length === 0 ? `${folder} has no scenario` : `Pass one of its files:${lines.join('')}`;
  return new CliError(
    'file',
    `cannot read ${directory}: it is a directory, not a file. ${advice}`,
    directory,
  );
}

/** Loads the scenario from a scenario file or a run record. */
export async function loadScenario(io: Workspace, file: string): Promise<Scenario> {
  if (file !== '-' && isFolder(io, file)) throw directoryError(io, file);
  const text = await readText(io, file);
  const kind = detectFileKind(text);
  if (kind === 'run')
    return rememberSource((await readRun(text, file)).scenario, file, text, 'scenario');
  if (kind === 'history') {
    const text = `${file} is a history, not a scenario, and cannot be executed. Use "linlab recheck" to check it.`;
    throw new CliError('input', text, file);
  }
  if (kind === 'campaign') {
    const text = `${file} is a campaign summary, not a scenario. Pass a file from the findings/ directory next to it.`;
    throw new CliError('input', text, file);
  }
  if (kind === 'race') {
    const text = `${file} is a race failure, not a scenario. Replay it with the test that found it, or view it with "linlab report".`;
    throw new CliError('input', text, file);
  }
  return readScenario(text, file);
}

export type Reportable =
  | { readonly kind: 'scenario'; readonly scenario: Scenario }
  | { readonly kind: 'run'; readonly record: RunRecord }
  | { readonly kind: 'campaign'; readonly campaign: CampaignOutput }
  | { readonly kind: 'race'; readonly failure: RaceFile };

/** Loads any file that can be rendered as a report. */
export async function loadReportable(io: Workspace, file: string): Promise<Reportable> {
  const text = await readText(io, file);
  switch (detectFileKind(text)) {
    case 'run':
      return { kind: 'run', record: await readRun(text, file) };
    case 'campaign': {
      const { parseCampaign } = await import('../../schemas/output.ts');
      return { kind: 'campaign', campaign: parseCampaign(text, file) };
    }
    case 'race':
      return { kind: 'race', failure: parseRaceFile(text, file) };
    case 'history': {
      const hint =
        'a report needs a run record or a scenario. Use "linlab recheck" to check a history.';
      throw new CliError('input', `${file} contains only a history, but ${hint}`, file);
    }
    case 'zoo': {
      const hint = 'Use "linlab mutants --html" for an HTML report or "linlab tables" for tables.';
      throw new CliError(
        'input',
        `${file} contains mutation benchmark results, which this command cannot render. ${hint}`,
        file,
      );
    }
    case 'scenario':
    case 'unknown':
      return { kind: 'scenario', scenario: readScenario(text, file) };
  }
}

/**
 * Loads the system to run a scenario on. Uses `requested` if it is set, then the system named in
 * the file, and otherwise unmodified kvpaxos. Also checks that the system defines every name that
 * the scenario refers to. Throws CliError or InputError.
 */
export async function loadScenarioSystem(
  io: Workspace,
  file: string,
  scenario: Scenario,
  requested: string | undefined,
): Promise<SystemUnderTest> {
  const system = await resolveSystem(io, file, scenario, requested);
  checkScenarioNames(io, scenario, system);
  return system;
}

async function resolveSystem(
  io: Workspace,
  file: string,
  { expected, format }: Scenario,
  requested: string | undefined,
): Promise<SystemUnderTest> {
  if (requested !== undefined) return loadSystem(io, requested);
  const isKvpaxosScenario = format !== SYSTEM_SCENARIO_FORMAT;
  const name = expected?.system ?? (isKvpaxosScenario ? 'kvpaxos' : null);
  if (name === null) {
    const text = `${file} was written for a user-defined system. Specify the system's module with --system FILE.ts.`;
    throw new CliError('system', text, file);
  }
  if (findSystem(name) !== undefined || isMaelstromCommand(name)) return loadSystem(io, name);
  const text = `${file} needs the system ${name}, which is not built in. Specify the system's module with --system FILE.ts.`;
  throw new CliError('system', text, file);
}
