/**
 * Dependencies that take their time. `slow(target)` is `target` behind a network: a question arrives when
 * the schedule says so, and so does its answer. Called by run.ts, for the functions that make objects.
 */

import { mustBeMishaps, mustHaveTypes } from './asked.ts';
import { Channel } from './channel.ts';
import { Dependency } from './dependency.ts';
import { Discoveries } from './discoveries.ts';
import { unknownOptions } from './options.ts';
import type { Mishap } from './turn.ts';
import type { Method } from './values.ts';
import { isReference } from './values.ts';
import type { World } from './world.ts';

export interface SlowOptions {
  /** What failures call it. Default: the name of a function, else `db`. */
  readonly name?: string;
  /** Questions arrive as they were asked, and answers come in that order: one pipelined connection. */
  readonly inOrder?: boolean;
  /**
   * Questions may also be refused (never carried out), lose their answer (carried out, and the asker sees
   * a time-out), or be carried out twice. `true`: the first two.
   */
  readonly fails?: boolean | readonly Mishap[];
  /** It does real input and output. The race waits for that, and orders when it begins and is answered. */
  readonly real?: boolean;
  /** With `real`: how long to wait for a call when nothing else can happen. Default: 10,000 ms. */
  readonly timeoutMs?: number;
}

/**
 * The same object with methods that take their time. What it hands out (`db.user`, the `tx` of a
 * transaction, a connection) takes its time as well; methods that answer at once still do.
 */
export type Slow = <T extends object>(target: T, options?: string | SlowOptions) => T;

/** The facts that `Discoveries` keeps between runs. */
export type Later = Set<string>;

const OPTION_TYPES = { name: 'string', inOrder: 'boolean', real: 'boolean', timeoutMs: 'number' };

/** Every run calls `slow` again, but each warning is printed once. */
const printedWarnings = new Set<string>();

function checkArguments(target: unknown, options: SlowOptions): void {
  if (!isReference(target))
    throw new TypeError(`race: slow() takes an object or a function, not ${String(target)}`);
  mustHaveTypes(options, OPTION_TYPES);
  const warnings = unknownOptions('slow()', options, [...Object.keys(OPTION_TYPES), 'fails']);
  if (options.timeoutMs !== undefined && options.real !== true)
    warnings.push('`timeoutMs` has no effect without `real: true`.');
  for (const warning of warnings) {
    if (!printedWarnings.has(warning)) console.warn(`race: ${warning}`);
    printedWarnings.add(warning);
  }
}

/** Creates `slow` for one run. */
export function slowIn(world: World, later: Later): Slow {
  const names = new Map<string, number>();
  const discoveries = new Discoveries(world, later);
  return (target, given = {}) => {
    const options = typeof given === 'string' ? { name: given } : given;
    checkArguments(target, options);
    const { fails = false, inOrder = false, real: isReal = false, timeoutMs } = options;
    const own = typeof target === 'function' ? (target as Method).name : '';
    const wanted = (options.name ?? (own === '' ? 'db' : own)).replaceAll(/\s+/g, '-');
    const nth = (names.get(wanted) ?? 0) + 1;
    names.set(wanted, nth);
    const name = nth === 1 ? wanted : `${wanted}${nth}`;
    const faults = mustBeMishaps(fails === true ? ['refused', 'lost'] : fails || []);
    const countFaults = (count: number): void =>
      void world.faults.set(wanted, (world.faults.get(wanted) ?? 0) + count);
    if (faults.length > 0) countFaults(0);
    const channel = new Channel(world, name, inOrder, () => countFaults(1));
    const dependency = new Dependency(world, channel, discoveries, { faults, isReal, timeoutMs });
    const proxy = dependency.wrap(target, name);
    world.dependencies.push({ name, proxy, isReal, inOrder });
    return proxy as typeof target;
  };
}
