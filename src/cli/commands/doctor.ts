// `linlab doctor` checks this machine for required and optional dependencies, and suggests fixes.

import type { ProbeResult, Probe } from '../../doctor/probe.ts';
import { probeFailed } from '../../doctor/probe.ts';
import { ISOLATION_PROBES } from '../../doctor/isolation.ts';
import { MACHINE_PROBES } from '../../doctor/machine.ts';
import { LOOPBACK_PROBE, createPortsProbe } from '../../doctor/ports.ts';
import { SERVER_PROBES } from '../../doctor/servers.ts';
import { ZEROMQ_PROBE } from '../../builtin/systems.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { SERVE_PORT } from '../arguments/flags.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson } from '../io/io.ts';
import { DEV_PORT, PEER_PORT_OFFSET } from '../store/context.ts';

/** The client and peer ports of the default three-replica development cluster. */
const DEV_PORTS = [0, PEER_PORT_OFFSET].flatMap((offset) =>
  [0, 1, 2].map((id) => DEV_PORT + offset + id),
);

/** All probes, in output order. */
const PROBES: readonly Probe[] = [
  ...MACHINE_PROBES,
  LOOPBACK_PROBE,
  ZEROMQ_PROBE,
  createPortsProbe('kvpaxos dev', DEV_PORTS, 'kvpaxos dev --port 0'),
  createPortsProbe('linlab serve', [SERVE_PORT], 'linlab serve --port 0'),
  ...ISOLATION_PROBES,
  ...SERVER_PROBES,
];

/** The output of `doctor --json`. */
export interface DoctorOutput {
  readonly format: 'linlab/doctor@1';
  /** True if every required probe succeeded. */
  readonly ok: boolean;
  readonly probes: readonly ProbeOutput[];
}

interface ProbeOutput {
  readonly name: string;
  readonly purpose: string;
  readonly needed: boolean;
  readonly found: boolean;
  readonly text: string;
  /** The suggested fix, or null if the probe succeeded. */
  readonly advice: string | null;
}

async function runProbe(probe: Probe, folder: string): Promise<ProbeOutput> {
  const { name, purpose, isRequired: needed, advice } = probe;
  const result: ProbeResult = await probe.run(folder).catch((error: unknown) => {
    return probeFailed(error instanceof Error ? error.message : String(error));
  });
  const { isAvailable, text } = result;
  return { name, purpose, needed, found: isAvailable, text, advice: isAvailable ? null : advice };
}

function printProbe(io: Io, width: number, { name, purpose, needed, text, advice }: ProbeOutput) {
  const colors = colorsFor(io, io.stdout);
  const line = `${name.padEnd(width)}  ${text}`;
  if (advice === null) return print(io, `${colors.green('✓')} ${line}`);
  const symbol = needed ? colors.red('✗') : colors.yellow('–');
  print(io, `${symbol} ${line} (${purpose}): ${advice}`);
}

export async function doctorCommand({ io, setExitCode }: Context, json: boolean): Promise<void> {
  const width = Math.max(...PROBES.map(({ name }) => name.length));
  const probes: ProbeOutput[] = [];
  // Run the probes sequentially, because concurrent probes would slow each other down.
  for (const probe of PROBES) {
    const output = await runProbe(probe, io.cwd);
    probes.push(output);
    if (!json) printProbe(io, width, output);
  }
  const missingRequirements = probes.filter(({ needed, found }) => needed && !found);
  const ok = missingRequirements.length === 0;
  const output: DoctorOutput = { format: 'linlab/doctor@1', ok, probes };
  if (json) printJson(io, output);
  else if (ok) print(io, '\nall requirements of linlab are satisfied');
  else
    print(io, `\nmissing requirements: ${missingRequirements.map(({ name }) => name).join(', ')}`);
  setExitCode(ok ? EXIT.linearizable : EXIT.internal);
}
