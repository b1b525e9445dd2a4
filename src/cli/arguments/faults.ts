// Chooses the faults that a campaign injects: those named with `--faults`, or else all faults that
// the system declares and this machine can inject.

import { findClosestName } from '../../base/nearest.ts';
import type { FaultKind } from '../../lab/faults/fault.ts';
import type { HostName, UnavailableFault, SystemUnderTest } from '../../lab/run/system.ts';
import { faultsOn } from '../../lab/run/system.ts';
import { PROCESS_FAULTS } from '../../systems/process/definition.ts';
import { CliError } from '../io/errors.ts';
import { BUILT_IN_FAULTS } from '../../builtin/systems.ts';

export interface ChosenFaults {
  /** The faults to inject. If absent, the campaign uses all of the system's default faults. */
  readonly faults?: readonly FaultKind[];
  /** Faults that the system declares but that cannot be injected on this machine. */
  readonly leftOut?: readonly UnavailableFault[];
}

function resolveFaultNames(
  system: SystemUnderTest,
  host: HostName,
  names: readonly string[],
): readonly FaultKind[] {
  if (names.length === 1 && names[0] === 'none') return [];
  const supported = [...new Set([...faultsOn(system, host), ...(system.otherFaults ?? [])])];
  const unknown = names.find((name) => !supported.some((kind) => kind === name));
  if (unknown === undefined) return supported.filter((kind) => names.includes(kind));
  const known: string[] = [...supported, ...PROCESS_FAULTS, ...BUILT_IN_FAULTS];
  const suggestion = findClosestName(unknown, known);
  const choices =
    supported.length === 0
      ? `${system.name} declares no faults, so set \`faults\` in its definition or omit --faults`
      : `supported faults: ${supported.join(', ')}`;
  const hint = suggestion === null ? '' : ` (did you mean ${suggestion}?)`;
  const problem = known.includes(unknown)
    ? `${system.name} does not support the fault ${unknown}`
    : `unknown fault '${unknown}'${hint}`;
  throw new CliError('arguments', `--faults: ${problem}; ${choices}`, '--faults');
}

/**
 * Selects the faults and probes whether this machine can inject them. Throws CliError if an
 * explicitly named fault is unavailable.
 */
export async function chooseFaults(
  system: SystemUnderTest,
  host: HostName,
  names: readonly string[] | undefined,
): Promise<ChosenFaults> {
  if (names === undefined && system.impossible === undefined) return {};
  const requested =
    names === undefined ? faultsOn(system, host) : resolveFaultNames(system, host, names);
  const leftOut = (await system.impossible?.(requested, host)) ?? [];
  const [first] = leftOut;
  if (names !== undefined && first !== undefined) {
    throw new CliError('arguments', first.why, '--faults');
  }
  const faults = requested.filter((kind) => !leftOut.some(({ fault }) => fault === kind));
  return { faults, ...(leftOut.length === 0 ? {} : { leftOut }) };
}
