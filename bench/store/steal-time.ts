// Measures CPU steal time: the time that a hypervisor gives to other virtual machines.

import { existsSync, readFileSync } from 'node:fs';

/**
 * Reads total and stolen CPU ticks since boot. `steal` is the eighth column of /proc/stat (see
 * proc(5)).
 */
function readCpuTicks(): { readonly all: number; readonly stolen: number } {
  const columns = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).slice(1).map(Number);
  return { all: columns.reduce((sum, value) => sum + value), stolen: columns.at(-1) ?? 0 };
}

/**
 * Returns a function that describes the steal time since this call, or returns '' without
 * /proc/stat.
 */
export function watchStealTime(): () => string {
  if (!existsSync('/proc/stat')) return () => '';
  const before = readCpuTicks();
  return () => {
    const { all, stolen } = readCpuTicks();
    const percent = (100 * (stolen - before.stolen)) / (all - before.all);
    return `\nCPU steal time: ${percent.toFixed(1)} %.\n`;
  };
}
