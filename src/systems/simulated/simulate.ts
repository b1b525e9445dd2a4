// Runs code as the first process of a new simulation, and cleans up afterward.

import { realpathSync } from 'node:fs';
import http from 'node:http';
import { resolve } from 'node:path';
import { withSimulatedTime } from 'linlab/porcupine/internal/race';
import { Endless, runWithWatchdog, allowLongComputation } from '../object/watchdog.ts';
import { noticeEssentialAddons } from './loader/addons.ts';
import { auditRealWork } from './runtime/audit.ts';
import { Disk, tryOr } from './fs/disk.ts';
import { hideCallerGlobals } from './runtime/global-object.ts';
import { captureUncaughtErrors, installReplacements } from './runtime/install.ts';
import type { Learned } from './learned.ts';
import { loaderOf } from './loader/modules.ts';
import type { Environment } from './process.ts';
import { CLIENT_MACHINE, SimulatedProcess, currentProcess } from './process.ts';
import { enforceOwnership } from './runtime/ownership.ts';
import { SharedObjects } from './runtime/shared-objects.ts';
import { World } from './world.ts';
import { Decoder } from './decoder.ts';

export interface SimulationOptions {
  readonly seed: number;
  readonly learned: Learned;
  readonly cwd: string | undefined;
  readonly stepsMax: number;
  /** Whether to look for real I/O in the adapter. */
  readonly audits: boolean;
  /** Whether to look for changes to built-in objects that a node undoes before the end of the run. */
  readonly findsTemporaryChanges: boolean;
  /** Receives a description of every event, unless it is null. */
  readonly journal: string[] | null;
  /** Called with an error that the first process did not catch. */
  readonly onUncaught: (error: unknown) => void;
}

export interface Simulation<T> {
  readonly environment: Environment;
  /** Null if `main` did not finish, because of a refusal, the step limit or a wait that never ends. */
  readonly result: PromiseSettledResult<T> | null;
}

/** Loads a module into the current simulated process. Returns null outside a simulation. */
export function importIntoSimulation(
  specifier: string,
  parent: string | URL,
): Promise<unknown> | null {
  const owner = currentProcess();
  if (owner === null) return null;
  return loaderOf(owner)
    .import(specifier, parent)
    .catch((error: unknown) => {
      noticeEssentialAddons(owner.environment, error);
      throw error;
    });
}

/** Runs the world to its end. A node that loops forever is stopped, as if it had thrown an error. */
async function runToEnd(world: World, onBatchEnd: () => void): Promise<void> {
  for (;;) {
    try {
      return await runWithWatchdog((isStopped) => world.run(isStopped, onBatchEnd));
    } catch (error) {
      const looping = world.lastActor as SimulatedProcess | null;
      if (!(error instanceof Endless) || looping === null) throw error;
      world.recover(() => looping.crash(error));
    }
  }
}

export function simulate<T>(
  options: SimulationOptions,
  main: (environment: Environment) => Promise<T>,
): Promise<Simulation<T>> {
  const { seed, learned, cwd = '.', stepsMax, audits, journal, onUncaught } = options;
  installReplacements();
  const source = {
    clock: () => currentProcess() ?? undefined,
    random: () => currentProcess()?.random,
  };
  return withSimulatedTime(source, async () => {
    const world = new World(seed, stepsMax);
    world.journal = journal;
    const sharedDisk = Disk.overlay();
    const showCallerGlobals = hideCallerGlobals();
    const sharedObjects = new SharedObjects(learned, options.findsTemporaryChanges);
    const environment: Environment = {
      world,
      learned,
      cwd: tryOr(resolve(cwd), () => realpathSync(cwd)),
      variables: { ...process.env },
      sharedDisk,
      sharedObjects,
      machines: [],
      decoder: new Decoder(),
    };
    const first = new SimulatedProcess(environment, {
      id: CLIENT_MACHINE,
      name: 'clients',
      disk: sharedDisk,
      skews: new Set(),
      starts: 0,
    });
    let result: PromiseSettledResult<T> | null = null;
    const finish = (settled: PromiseSettledResult<T>): void => {
      result = settled;
      world.isOver = true;
    };
    first.cwd = process.cwd();
    first.onUncaught = onUncaught;
    first.crash = (reason) => finish({ status: 'rejected', reason });
    world.schedule(0, first, () => {
      main(environment).then((value) => finish({ status: 'fulfilled', value }), first.crash);
    });
    const { globalAgent } = http;
    const undo = [captureUncaughtErrors(), auditRealWork(audits), enforceOwnership(world)];
    try {
      await runToEnd(world, () => {
        http.globalAgent = globalAgent;
        sharedObjects.switchTo(null);
        allowLongComputation(false);
      });
    } finally {
      for (const action of [...undo, ...world.cleanups]) action();
      if (!sharedObjects.finish()) world.mustRepeat = true;
      showCallerGlobals();
    }
    // A repeated run would take the change for granted.
    if (sharedObjects.permanent.length > 0) world.mustRepeat = false;
    for (const name of sharedObjects.permanent)
      world.refusal ??= new Error(
        `a node changes ${name} permanently, which linlab cannot isolate`,
      );
    return { environment, result };
  });
}
