// Flags that several commands share, and the parsers of their values. Commander turns an error
// thrown by a parser into a usage error that names the flag and the value.

import type { Command } from 'commander';
import { InvalidArgumentError, Option } from 'commander';
import type { Shard } from '../../lab/campaign/campaign.ts';
import type { HostName, SystemUnderTest } from '../../lab/run/system.ts';
import type { Strategy } from '../../lab/generate/strategies.ts';
import { PORTFOLIO, REMOVED_STRATEGIES, STRATEGIES } from '../../lab/generate/strategies.ts';
import { REPLICAS_MAX } from '../../lab/scenario/cluster-size.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import { ALL_GUARANTEES } from '../../lab/scenario/guarantee.ts';
import { findClosestName } from 'linlab/porcupine/internal/text';
import { CliError } from '../../runner/errors.ts';
import { parseDurationSeconds } from './until.ts';

/** Describes a default that the command chooses at run time. Only the help text changes. */
export function describeDefault(option: Option, text: string): Option {
  option.description += ` (default: ${text})`;
  return option;
}

/** Parses a comma-separated list, ignoring surrounding spaces and empty entries. */
export function parseNames(text: string): string[] {
  const names = text.split(',').map((name) => name.trim());
  const nonEmpty = names.filter((name) => name !== '');
  if (nonEmpty.length > 0) return nonEmpty;
  throw new InvalidArgumentError('Expected one or more names, separated by commas.');
}

/** Creates the error for an unknown name, and suggests a similar known name if there is one. */
function unknownNameError(name: string, known: readonly string[], expected: string): Error {
  const suggestion = findClosestName(name, known);
  const hint = suggestion === null ? '' : `Did you mean ${suggestion}? `;
  return new InvalidArgumentError(`${hint}Expected ${expected}.`);
}

function parseGuarantees(text: string, previous: readonly Guarantee[] = []): readonly Guarantee[] {
  const names = parseNames(text);
  const known = names.map((name) => {
    const guarantee = ALL_GUARANTEES.find((candidate) => candidate === name);
    if (guarantee !== undefined) return guarantee;
    throw unknownNameError(name, ALL_GUARANTEES, `one or more of ${ALL_GUARANTEES.join(', ')}`);
  });
  return [...new Set([...previous, ...known])];
}

export const guaranteeFlag = (): Option =>
  new Option(
    '--guarantee <names>',
    'guarantees to check, comma-separated: linearizable, sequential, read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads, session (the last four); when running servers, also eventual, same-state, at-least-once, at-most-once, exactly-once, in-order',
  ).argParser(parseGuarantees);

export const clientsFlag = (): Option =>
  new Option(
    '--clients <n>',
    'assign process p of the history to client p modulo n (default: one client per process)',
  ).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));

const HOSTS: readonly HostName[] = ['zeromq', 'sim', 'live'];

export function wholeNumber(min: number, max: number): (text: string) => number {
  const upTo = max === Number.MAX_SAFE_INTEGER ? '' : ` to ${String(max)}`;
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Expected a whole number from ${String(min)}${upTo}.`);
  };
}

/** Accepts a duration with a unit, or a number of seconds. */
export function parseSeconds(text: string): number {
  const seconds = parseDurationSeconds(text) ?? parseDurationSeconds(`${text}s`);
  if (seconds !== null) return seconds;
  throw new InvalidArgumentError(
    'Expected a number of seconds greater than 0 and at most 10000000, or a duration such as 90s or 10m.',
  );
}

export const systemFlag = (): Option =>
  new Option(
    '--system <name|file>',
    'system under test: kvpaxos, kvpaxos:MUTANT, or a FILE.ts that exports `system`',
  );

export const scenarioSystemFlag = (): Option =>
  describeDefault(systemFlag(), 'the system named in the scenario, or kvpaxos');

export const savedGuaranteeFlag = (): Option =>
  describeDefault(
    guaranteeFlag(),
    'the guarantees saved in the file, those of the system, or linearizable',
  );

export const hostFlag = (): Option =>
  new Option(
    '--host <host>',
    'where the system runs: zeromq (scheduled processes with real sockets), sim (in-process simulator) or live (processes in real time)',
  ).choices(HOSTS);

export const supportedHostFlag = (): Option =>
  describeDefault(hostFlag(), 'the first of these that the system supports');

export const casesFlag = (
  description = 'stop after this many generated test cases (default: no limit)',
): Option =>
  new Option('--cases <n>', description).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));

export const trialsFlag = (): Option =>
  new Option('--trials <n>', 'number of searches per mutant, each with a different seed').argParser(
    wholeNumber(1, 10_000),
  );

export const findingsFlag = (): Option =>
  new Option(
    '--findings <n>',
    'stop after this many findings, which are distinct failures',
  ).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));

export const timeFlag = (): Option =>
  new Option(
    '--time <seconds>',
    'stop after this many seconds, or after a duration such as 10m',
  ).argParser(parseSeconds);

export const timesFlag = (description: string): Option =>
  new Option('--times <n>', description).argParser(wholeNumber(1, 10_000));

/**
 * A limit on shrinking or searching, in runs or in milliseconds. The unused field is `Infinity`.
 */
export interface Budget {
  /** The maximum number of runs. */
  readonly runsMax: number;
  /** The maximum duration, in milliseconds. */
  readonly msMax: number;
}

function parseBudget(text: string): Budget {
  const seconds = parseDurationSeconds(text);
  if (seconds !== null) return { runsMax: Infinity, msMax: seconds * 1000 };
  const runs = Number(/^(\d+)(?: ?runs)?$/.exec(text)?.[1] ?? 0);
  if (runs > 0 && runs <= 1e6) return { runsMax: runs, msMax: Infinity };
  throw new InvalidArgumentError(
    'Expected a number of runs (such as 200) or a duration (such as 90s or 10m).',
  );
}

export const budgetFlag = (description: string): Option =>
  new Option('--budget <runs|time>', description).argParser(parseBudget);

export const checkBudgetFlag = (): Option =>
  new Option(
    '--check-budget <states>',
    'maximum number of states that the checker explores per history before the verdict is unknown (default: 2000000)',
  ).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));

export const stepBudgetFlag = (): Option =>
  new Option(
    '--step-budget <steps>',
    'maximum number of steps in the run before the verdict is unknown (default: grows with the operations and duration of the scenario)',
  ).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));

export const seedFlag = (): Option =>
  new Option('--seed <n>', 'integer seed; the same seed generates the same cases').argParser(
    wholeNumber(0, Number.MAX_SAFE_INTEGER),
  );

export const portFlag = (): Option =>
  new Option('--port <n>', 'first client port; 0 picks free ports (default: 7400)').argParser(
    wholeNumber(0, 65_000),
  );

/** The default port of `linlab serve`. */
export const SERVE_PORT = 7700;

export const servePortFlag = (): Option =>
  new Option('--port <n>', 'port to listen on; 0 picks a free port').argParser(
    wholeNumber(0, 65_535),
  );

export const workersFlag = (): Option =>
  new Option(
    '--workers <n>',
    'number of worker processes (default: one per CPU for a long simulated campaign, otherwise 1, which runs as many real clusters as the idle CPU allows; --workers 1 runs one)',
  ).argParser(wholeNumber(1, 1024));

/**
 * The `--backend` flag, which takes a Redis URL. It has no parser, because Commander would print an
 * invalid URL including its password. The command validates the URL instead.
 */
export const backendFlag = (): Option =>
  new Option(
    '--backend <url>',
    'URL (redis://…) of the Redis server that distributes cases to linlab worker processes',
  );

function parseShard(text: string): Shard {
  const [index = NaN, of = NaN] = text.split('/').map(Number);
  if (/^\d+\/\d+$/.test(text) && index >= 1 && index <= of) return { index, of };
  throw new InvalidArgumentError('Expected a shard i/n with i from 1 to n, such as 1/4.');
}

export const shardFlag = (): Option =>
  new Option(
    '--shard <i/n>',
    'run only shard i of n (every n-th case); combine the shards with linlab merge (default: all cases)',
  ).argParser(parseShard);

function parseStrategies(text: string): readonly Strategy[] {
  const names = parseNames(text);
  if (names.join() === 'portfolio') return PORTFOLIO;
  const unknown = names.find((name) => !STRATEGIES.some((strategy) => strategy === name));
  if (unknown === undefined) return STRATEGIES.filter((strategy) => names.includes(strategy));
  if (REMOVED_STRATEGIES.includes(unknown))
    throw new InvalidArgumentError(
      `The strategy ${unknown} was removed, because it found bugs no faster than the standard mix. Omit --strategy to use that mix.`,
    );
  const expected = `portfolio (the standard mix), or a comma-separated list of ${STRATEGIES.join(', ')}`;
  throw unknownNameError(unknown, ['portfolio', ...STRATEGIES], expected);
}

export const strategyFlag = (): Option =>
  new Option(
    '--strategy <names>',
    `exploration strategies: portfolio (the standard mix), or a comma-separated list of ${STRATEGIES.join(', ')}`,
  )
    .argParser(parseStrategies)
    .default(PORTFOLIO, 'portfolio');

export const faultsFlag = (): Option =>
  new Option(
    '--faults <kinds>',
    'inject only these faults, comma-separated (such as crash,partition), or none (default: all faults that the system is meant to survive)',
  ).argParser(parseNames);

/**
 * Returns the command-line arguments that select `strategies`, or no arguments if these are the
 * default strategies.
 */
export function strategyArgs(strategies: readonly Strategy[]): string[] {
  const names = [...new Set(strategies)];
  const isPortfolio = PORTFOLIO.every((strategy, index) => strategies[index] === strategy);
  return isPortfolio ? [] : ['--strategy', names.join(',')];
}

/** Parses a number of nodes or replicas. */
export const parseNodeCount = wholeNumber(1, REPLICAS_MAX);

export const parseReplicaId = wholeNumber(0, REPLICAS_MAX - 1);

export const replicasFlag = (note = ''): Option =>
  new Option(
    '--replicas <n>',
    `number of replicas in the cluster, from 1 to ${String(REPLICAS_MAX)}${note}`,
  ).argParser(parseNodeCount);

export const allowInconclusiveFlag = (): Option =>
  new Option(
    '--allow-inconclusive',
    'exit with code 0 even if the campaign is inconclusive, for example because no operation completed',
  );

/** Returns whether the user set an option, as opposed to its default. */
export const isExplicit = (command: Command, option: string): boolean =>
  command.getOptionValueSource(option) === 'cli';

export const jsonFlag = (): Option =>
  new Option('--json', 'print the result or error as a single JSON object');

/**
 * Returns the requested host, or by default the first of `HOSTS` that the system supports. Throws
 * CliError if the system does not support the host.
 */
export function selectHost(system: SystemUnderTest, requested: HostName | undefined): HostName {
  const host = requested ?? HOSTS.find((name) => system.hosts.includes(name));
  if (host !== undefined && system.hosts.includes(host)) return host;
  const supported = system.hosts.length === 0 ? 'none' : system.hosts.join(', ');
  throw new CliError(
    'arguments',
    `${system.name} does not support --host ${String(requested)}. Supported hosts: ${supported}`,
    '--host',
  );
}
