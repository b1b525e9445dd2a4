/** Starts, restarts and closes the instances of the application in each run. */

import { Instance, instanceStorage } from '../engine/instance.ts';
import type { Instances } from '../engine/real-services.ts';
import { runOption } from '../engine/settle.ts';
import type { ObjectTools } from '../engine/slow.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import { Workers } from './workers.ts';

export interface DeploymentOptions {
  readonly instances?: number;
  readonly crashes?: boolean;
  readonly close?: (object: never) => unknown;
}

interface Slot {
  readonly instance: Instance;
  readonly object: Promise<object>;
}

export const isDeployed = ({ instances = 1, crashes, close }: DeploymentOptions): boolean =>
  instances > 1 || crashes === true || close !== undefined;

/** Returns whether two objects are views of one module, as with `() => ({ ...app })`. */
const areSame = (a: object, b: object): boolean =>
  a === b ||
  (Object.values(a).some((member) => typeof member === 'function') &&
    Object.entries(a).every(([name, member]) => member === Reflect.get(b, name)));

export class Deployment implements Instances {
  readonly options: DeploymentOptions;
  /** Null until the calls of a run begin. */
  workers: Workers | null = null;
  /** The running instance for each index. */
  #slots: Slot[] = [];
  /** All instances of the run, including those that have crashed. */
  readonly #started: (readonly [Instance, object])[] = [];
  #make: (index: number) => unknown = () => undefined;

  constructor(options: DeploymentOptions) {
    this.options = options;
  }

  /** Starts the instances one after another, and returns the object of the first. */
  async start(make: (slow: ObjectTools) => unknown, slow: ObjectTools): Promise<unknown> {
    this.#make = (instance) => make(Object.assign(slow, { instance }));
    this.workers = null;
    const objects: object[] = [];
    for (let index = 0; index < (this.options.instances ?? 1); index++) {
      const object = await this.#launch(index);
      if (objects.some((other) => areSame(Object(other), Object(object))))
        throw new TypeError(
          'race: with `instances`, `object` must return a separate application each time, but it returned the same one twice. Call a function that creates the application, or load its modules once for each instance and select them with `({ instance }) => apps[instance]`.',
        );
      objects.push(object);
    }
    return objects[0];
  }

  beginCalls(world: World): void {
    this.workers = new Workers(world, this.#slots.length);
  }

  #launch(index: number, wait?: () => Promise<unknown>): Promise<object> {
    const instance = new Instance(index);
    const object = instanceStorage.run(instance, async () => {
      await wait?.();
      const made = (await this.#make(index)) as object;
      this.#started.push([instance, made]);
      return made;
    });
    this.#slots[index] = { instance, object };
    return object;
  }

  #slotOf(client: number): Slot {
    const slot = this.#slots[client % this.#slots.length];
    if (slot === undefined) throw new Error('porcupine-ts: internal error: no instance is running');
    return slot;
  }

  objectOf(client: number): Promise<object> {
    return this.#slotOf(client).object;
  }

  call<T>(client: number, work: (object: object) => Promise<T>): Promise<T> {
    const { instance, object } = this.#slotOf(client);
    return instance.call(() => object.then(work));
  }

  /** Ends an instance, and schedules the start of its successor. */
  crash(world: World, instance: Instance): void {
    const tell = (): string => 'the instance restarts';
    const wait = (): Promise<unknown> =>
      new Promise((fire) =>
        world.add({ kind: 'timer', label: 'restart', dueMs: world.nowMs, tell, fire }),
      );
    this.workers?.noteCrash();
    instance.crash(world.trace.length);
    world
      .inside(SETUP_OWNER, () => this.#launch(instance.index, wait))
      .catch((error: unknown) => world.loose.push(error));
  }

  async finishRun(world: World): Promise<void> {
    const slots = this.#slots.splice(0);
    if (slots.length === 0) return;
    const outcome = await runOption(world, 'close', async () => {
      for (const [instance] of this.#started) instance.release();
      await Promise.allSettled(slots.map(({ object }) => object));
      const closed = this.#started.splice(0).map(async ([instance, object]) => {
        try {
          await this.options.close?.(object as never);
        } catch (error) {
          if (!instance.hasCrashed) throw error;
        }
      });
      await Promise.all(closed);
    });
    if (outcome.status === 'rejected') throw outcome.reason;
  }
}
