/** Schedules the calls of an in-process database, such as PGlite, that the application imports. */

import type { Replacements } from '../engine/replacements.ts';
import type { Slow } from '../engine/slow.ts';
import { listMethods } from '../validate.ts';
import type { Method } from '../engine/values.ts';
import { currentWorld } from '../engine/world.ts';
import type { EmbeddedSettings } from './options.ts';

/** PGlite's parsers for the types json and jsonb would round large numbers. */
const JSON_AS_TEXT = { 114: String, 3802: String };

export class Embedded {
  readonly #settings: EmbeddedSettings;
  readonly #originals: Record<string, Method> = {};
  #wrapped: Record<string, Method> = {};

  constructor(settings: EmbeddedSettings) {
    this.#settings = settings;
  }

  get name(): string {
    return this.#settings.name;
  }

  /** Reads rows through PGlite's `query` method. */
  readonly query = async (sql: string): Promise<unknown[][]> => {
    const { query } = this.#originals;
    if (query === undefined) throw new Error('it has no query method');
    const { rows } = (await query(sql, [], { parsers: JSON_AS_TEXT })) as { rows: object[] };
    return rows.map((row) => Object.values(row));
  };

  install(replacements: Replacements): void {
    const target = this.#settings.target as Record<string, Method>;
    const names = listMethods(target).filter(
      (name) => target[name]?.constructor.name === 'AsyncFunction',
    );
    if (names.length === 0)
      throw new TypeError(
        `race: the service ${this.#settings.name} is an object without async methods, which cannot be scheduled. List the URL of its server instead.`,
      );
    for (const name of names)
      replacements.replace(target, name, (original) => {
        this.#originals[name] = original.bind(target);
        // The database's calls to itself are made outside the simulation.
        return (...args) =>
          (currentWorld() === undefined ? this.#originals : this.#wrapped)[name]?.(...args);
      });
  }

  beginRun(slow: Slow): void {
    const { name, faults, timeoutMs } = this.#settings;
    this.#wrapped = slow({ ...this.#originals }, { name, fails: faults, real: true, timeoutMs });
  }
}
