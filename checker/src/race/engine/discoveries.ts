/**
 * Records facts about dependencies that can only be observed at run time, such as that a method
 * returns a promise. The facts persist between runs. A run that discovers a new fact relied on a
 * wrong assumption, so it is repeated.
 */

import type { World } from './world.ts';

/** `async`: the method returns a promise. `hook`: the dependency uses the result of its callback. */
type Fact = 'async' | 'async with callback' | 'hook' | 'service' | 'entity' | 'write';

export class Discoveries {
  readonly #world: World;
  readonly #facts: Set<string>;

  constructor(world: World, facts: Set<string>) {
    this.#world = world;
    this.#facts = facts;
  }

  has(fact: Fact, name: string): boolean {
    return this.#facts.has(`${fact} ${name}`);
  }

  add(fact: Fact, name: string): void {
    if (!this.has(fact, name)) this.#world.learned = true;
    this.#facts.add(`${fact} ${name}`);
  }

  /** Records a transfer, and returns whether instances of the class are both sent and received. */
  isEntity(name: string, direction: 'sent' | 'received'): boolean {
    const facts = this.#facts.add(`${direction} ${name}`);
    if (this.has('service', name)) return false;
    if (facts.has(`sent ${name}`) && facts.has(`received ${name}`)) this.add('entity', name);
    return this.has('entity', name);
  }
}
