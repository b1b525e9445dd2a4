// Replaces the readings of the load meter. A file that uses this needs the tag `own-process`.

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { onTestFinished, vi } from 'vitest';

const IDLE_MACHINE = {
  cores: 4,
  idleCores: 3,
  /** The share of the time for which the event loop is busy. */
  loopShare: 0.1,
  freeBytes: 8 * 2 ** 30,
  /** The files in /sys/fs/cgroup. */
  cgroup: {} as Readonly<Record<string, string>>,
};

export type Machine = typeof IDLE_MACHINE;

/** One second passes between two readings. The test may change the returned machine. */
export function stubMachine(changes: Partial<Machine> = {}): Machine {
  const machine = { ...IDLE_MACHINE, ...changes };
  const { readFileSync } = fs;
  let idleMs = 0;
  const spies = [
    vi.spyOn(os, 'availableParallelism').mockImplementation(() => machine.cores),
    vi.spyOn(os, 'cpus').mockImplementation(() => {
      idleMs += 1000 * machine.idleCores;
      const times = { user: 0, nice: 0, sys: 0, irq: 0, idle: idleMs / machine.cores };
      return Array.from({ length: machine.cores }, () => ({ model: '', speed: 0, times }));
    }),
    vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => {
      const active = 1000 * machine.loopShare;
      return { active, idle: 1000 - active, utilization: machine.loopShare };
    }),
    vi.spyOn(process, 'availableMemory').mockImplementation(() => machine.freeBytes),
    vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
      const [, name] = /^\/sys\/fs\/cgroup\/(.+)/.exec(String(path)) ?? [];
      if (name === undefined) return readFileSync(path, options);
      const text = machine.cgroup[name];
      if (text === undefined) throw new Error(`ENOENT: ${name}`);
      return text;
    }),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  return machine;
}
