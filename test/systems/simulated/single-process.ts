// Runs one program to its end, as a real process or as the only process of a simulation.

import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { Disk } from '../../../src/systems/simulated/fs/disk.ts';
import { SlowDisk } from '../../../src/systems/simulated/fs/slow-disk.ts';
import { Learned } from '../../../src/systems/simulated/learned.ts';
import { ModuleLoader } from '../../../src/systems/simulated/loader/modules.ts';
import { SimulatedNetwork } from '../../../src/systems/simulated/net/network.ts';
import type { Environment, Machine } from '../../../src/systems/simulated/process.ts';
import { SimulatedProcess } from '../../../src/systems/simulated/process.ts';
import { createGlobals } from '../../../src/systems/simulated/runtime/globals.ts';
import { guardRealWrites } from '../../../src/systems/simulated/runtime/real-writes.ts';
import { simulate } from '../../../src/systems/simulated/simulate.ts';
import { scenarioWith } from './systems.ts';

export interface Launch {
  readonly file: string;
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

export interface Ending {
  readonly output: string;
  /** The exit code. Otherwise `uncaught` for an error with the message "fatal", or another explanation. */
  readonly code: number | string;
}

export function endReally({ file, args = [], env }: Launch): Ending {
  const { stdout, stderr, status, signal } = spawnSync(process.execPath, [file, ...args], {
    encoding: 'utf8',
    env: { ...process.env, ...env },
    timeout: 60_000,
  });
  const code = signal === null ? Number(status) : 128 + constants.signals[signal];
  return { output: stdout, code: stderr.includes('Error: fatal') ? 'uncaught' : code };
}

interface Conditions {
  readonly seed?: number;
  /** Each change to this directory takes a second. */
  readonly slowDir?: string;
}

function addMachine(environment: Environment, { slowDir }: Conditions): Machine {
  const machine: Machine = { id: 0, name: 'n0', disk: new Disk(), skews: new Set(), starts: 0 };
  environment.machines.push(machine);
  const layout = { size: 1, names: ['http'], ports: [3000], scenarioIndexOf: () => 0 };
  void new SimulatedNetwork(environment, layout, scenarioWith([]), false);
  if (slowDir === undefined) return machine;
  environment.sharedDisk.mount(slowDir, machine.disk);
  machine.slowDisk = new SlowDisk(environment.world);
  machine.slowDisk.begin({ diskMs: 1000, forMs: Infinity });
  return machine;
}

const VIRTUAL_MS_MAX = 600_000;

export async function endSimulated(
  { file, args = [], env }: Launch,
  conditions: Conditions = {},
): Promise<Ending> {
  guardRealWrites();
  let [output, code] = ['', 'running' as Ending['code']];
  const { seed = 1 } = conditions;
  const options = { seed, learned: new Learned(), cwd: '.', stepsMax: 100_000, journal: null };
  const start = (environment: Environment): Promise<void> => {
    const owner = new SimulatedProcess(environment, addMachine(environment, conditions));
    const onExit = (result: Ending['code']): void => {
      if (!owner.isDead) code = result;
      owner.kill();
    };
    owner.print = (descriptor, text) => void (output += owner.isDead || descriptor > 1 ? '' : text);
    owner.argv = [process.execPath, file, ...args];
    const globals = createGlobals(owner, {
      argv: owner.argv,
      env: { ...environment.variables, ...env },
      onExit,
      onFatal: (error) =>
        onExit(/fatal/.test(String(error)) ? 'uncaught' : String(Object(error).stack)),
    });
    owner.after(0, () => new ModuleLoader(owner, globals, file).start());
    return new Promise((resume) => setTimeout(resume, VIRTUAL_MS_MAX));
  };
  const { environment } = await simulate(
    { ...options, audits: false, findsTemporaryChanges: false, onUncaught: () => undefined },
    start,
  );
  const { refusal, undecided } = environment.world;
  return { output, code: refusal?.message ?? undecided ?? code };
}
