/**
 * Implements `slow()`, which puts a dependency behind a simulated network. The scheduler decides
 * when each request and response is delivered.
 */

import { assertKnownOptions, optionNames } from '../../internal/index.ts';
import { validateFaults, validateOptionTypes } from '../validate.ts';
import { Channel } from './channel.ts';
import { Dependency } from './dependency.ts';
import { Discoveries } from './discoveries.ts';
import type { DependencyFault } from './pending-event.ts';
import { DEPENDENCY_FAULTS } from './pending-event.ts';
import type { Method } from './values.ts';
import { isReference } from './values.ts';
import type { World } from './world.ts';

/** Options for wrapping a dependency with `slow()`. */
export interface SlowOptions {
  /**
   * The dependency's name in failure reports. Default: the function's name if the target is a named
   * function, otherwise `db`.
   */
  readonly name?: string;
  /**
   * Delivers requests and responses in the order they were sent, like a single pipelined
   * connection. Default: `false`.
   */
  readonly inOrder?: boolean;
  /**
   * The faults to inject into requests. A `refused` request is never executed. A `lost` request is
   * executed, but the caller gets a timeout error. `twice` executes the request twice. `true` means
   * `['refused', 'lost']`. Default: `false`.
   */
  readonly fails?: boolean | readonly DependencyFault[];
  /**
   * Declares that the dependency does real I/O. The scheduler waits for the I/O, and controls when
   * each request starts and when its response is delivered. Default: `false`.
   */
  readonly real?: boolean;
  /**
   * How long to wait for a call to a `real` dependency when nothing else can run, in milliseconds.
   * Default: `10000`.
   */
  readonly timeoutMs?: number;
}

/**
 * Wraps a dependency in a proxy whose asynchronous calls are controlled by the scheduler. Objects
 * obtained from the proxy, such as `db.user`, a transaction or a connection, are wrapped too.
 * Synchronous methods stay synchronous. A string as the second argument sets the `name` option.
 */
export type Slow = <T extends object>(target: T, options?: string | SlowOptions) => T;

/** The argument of the `object` option: `slow` itself, with the index of the instance to create. */
export type ObjectTools = Slow & { readonly slow: Slow; readonly instance: number };

/** The facts that `Discoveries` keeps between runs. */
export type KnownFacts = Set<string>;

const OPTION_TYPES = { name: 'string', inOrder: 'boolean', real: 'boolean', timeoutMs: 'number' };

const SLOW_OPTIONS = optionNames<SlowOptions>({
  name: true,
  inOrder: true,
  fails: true,
  real: true,
  timeoutMs: true,
});

/** Every run calls `slow` again, but the warning is printed once. */
let hasWarned = false;

function checkArguments(target: unknown, options: SlowOptions): void {
  if (!isReference(target))
    throw new TypeError(`slow() takes an object or a function, not ${String(target)}`);
  validateOptionTypes(options, OPTION_TYPES, 'slow');
  assertKnownOptions('slow', options, SLOW_OPTIONS);
  if (hasWarned || options.timeoutMs === undefined || options.real === true) return;
  hasWarned = true;
  console.warn('slow: `timeoutMs` has no effect without `real: true`.');
}

/** Creates `slow` for one run. */
export function createSlow(world: World, knownFacts: KnownFacts): Slow {
  const names = new Map<string, number>();
  const discoveries = new Discoveries(world, knownFacts);
  return (target, nameOrOptions = {}) => {
    const options = typeof nameOrOptions === 'string' ? { name: nameOrOptions } : nameOrOptions;
    checkArguments(target, options);
    const { fails = false, inOrder = false, real: isReal = false, timeoutMs } = options;
    const functionName = typeof target === 'function' ? (target as Method).name : '';
    const baseName = (options.name ?? (functionName === '' ? 'db' : functionName)).replaceAll(
      /\s+/g,
      '-',
    );
    const occurrence = (names.get(baseName) ?? 0) + 1;
    names.set(baseName, occurrence);
    const name = occurrence === 1 ? baseName : `${baseName}${occurrence}`;
    const faults = validateFaults(
      fails === true ? ['refused', 'lost'] : fails || [],
      DEPENDENCY_FAULTS,
      'slow',
    );
    const countFaults = (count: number): void =>
      void world.faults.set(baseName, (world.faults.get(baseName) ?? 0) + count);
    if (faults.length > 0) countFaults(0);
    const channel = new Channel(world, name, inOrder, () => countFaults(1));
    const dependency = new Dependency(world, channel, discoveries, { faults, isReal, timeoutMs });
    const proxy = dependency.wrap(target, name);
    world.dependencies.push({ name, proxy, isReal, inOrder });
    return proxy as typeof target;
  };
}
