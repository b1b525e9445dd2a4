// Replaces or refuses the native addons of a simulated program, because they could reach the real machine.

import { basename } from 'node:path';
import { inspect } from 'node:util';
import { refusingExports } from './builtins.ts';
import type { Environment, SimulatedProcess } from '../process.ts';
import { BETTER_SQLITE_ADDON, simulatedBetterSqlite } from '../sqlite/better.ts';
import { createZeromqAddon } from '../zeromq/addon.ts';

const ZEROMQ_ADDON = /[\\/]zeromq[\\/]lib[\\/]native\.js$/;

/** For each addon that failed to load, whether a program has crashed because of that. */
const failedAddons = (): Map<string, boolean> => new Map();

const failureOf = (file: string): string =>
  `linlab's simulator cannot load the native addon ${file}`;

export const isAddon = (file: string): boolean => file.endsWith('.node') || ZEROMQ_ADDON.test(file);

/** Loading fails, so that the package falls back to JavaScript. If it cannot, the addon's calls are refused. */
export function loadAddon(owner: SimulatedProcess, file: string): object {
  if (ZEROMQ_ADDON.test(file)) return createZeromqAddon(owner);
  if (BETTER_SQLITE_ADDON.test(file)) return simulatedBetterSqlite(owner, file);
  const name = `the native addon ${/.*node_modules[\\/]((?:@.+?[\\/])?[^\\/]+)/.exec(file)?.[1] ?? basename(file)}`;
  const isEssential = owner.environment.learned.get(failedAddons);
  if (isEssential.get(file) === true) return refusingExports(() => name);
  isEssential.set(file, false);
  owner.machine.calls?.unobserved.add(`${name}, which the program ran without`);
  throw Object.assign(new Error(failureOf(file)), { code: 'ERR_DLOPEN_FAILED' });
}

/** Makes the run start again if a fatal error comes from an addon that failed to load. */
export function noticeEssentialAddons({ world, learned }: Environment, error: unknown): void {
  const isEssential = learned.get(failedAddons);
  for (const [file, isKnown] of isEssential) {
    if (isKnown || !inspect(error, { depth: 5 }).includes(failureOf(file))) continue;
    isEssential.set(file, true);
    world.isOver = world.mustRepeat = true;
  }
}
