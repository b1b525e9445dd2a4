// Tracks which of the user's statements run, and on whose behalf other code runs. A library often writes
// to its socket long after the call, so each asynchronous resource inherits the user's stack frames.

import { createHook, executionAsyncResource } from 'node:async_hooks';
import { compileFunction } from 'node:vm';
import type { ExecutedStatement } from '../../../lab/run/recording.ts';
import { CLIENTS } from '../../../lab/run/recording.ts';
import { tryOr } from '../fs/disk.ts';
import { captureFrames, PROBED_LINE_OFFSET, recordProbed } from '../source-maps.ts';
import type { World } from '../world.ts';
import { outside, runningActor } from '../world.ts';
import { Places } from './places.ts';
import { insertProbes, PROBE } from './probes.ts';

const STACK_DEPTH = 40;

type ModuleBody = ReturnType<typeof compileFunction>;

export class CodeTracker {
  readonly statements = new Map<string, ExecutedStatement>();
  readonly places: Places;
  readonly #world: World;
  readonly #bodies = new Map<string, ModuleBody | null>();
  readonly #origins = new WeakMap<object, readonly string[]>();
  /** Stack traces are slow, so they are taken only during events in which the user's code has run. */
  #lastUserEvent = -1;

  constructor(world: World, cwd: string) {
    this.#world = world;
    this.places = new Places(cwd);
    const hook = outside(() =>
      createHook({
        init: (_id, _type, _trigger, resource) => {
          if (runningActor() !== null)
            this.#origins.set(resource, this.origin(this.#lastUserEvent === world.steps));
        },
      }).enable(),
    );
    world.cleanups.push(() => hook.disable());
  }

  /** Returns the user's frames of the current stack, or else those that started the current work. */
  origin(readsStack = true): readonly string[] {
    const inherited = this.#origins.get(executionAsyncResource()) ?? [];
    const own: string[] = [];
    for (const frame of readsStack ? captureFrames(STACK_DEPTH) : []) {
      // The functions that merely await this work are an incomplete list of its callers.
      if (frame.isAsync() && own.length === 0 && inherited.length > 0) break;
      const file = frame.getFileName() ?? '';
      // V8 is slow to compute a frame's position.
      if (!this.places.isUserFile(file)) continue;
      const place = this.places.at(file, frame.getLineNumber() ?? 0, frame.getColumnNumber() ?? 0);
      if (place !== null) own.push(place);
    }
    return own.length > 0 ? own : inherited;
  }

  /** Returns a version of a module's function that reports its statements, or null for a package. */
  probed(file: string, code: string, names: readonly string[]): ModuleBody | null {
    if (this.places.nameOf(file) === null) return null;
    const key = `${file}\n${code}`;
    if (!this.#bodies.has(key))
      this.#bodies.set(
        key,
        outside(() => tryOr(null, () => this.#compile(file, code, names))),
      );
    return this.#bodies.get(key) ?? null;
  }

  #compile(filename: string, original: string, names: readonly string[]): ModuleBody {
    const { code, statements, originalColumn } = insertProbes(original);
    const body = compileFunction(code, [PROBE, ...names], {
      filename,
      lineOffset: PROBED_LINE_OFFSET,
    });
    recordProbed(filename, originalColumn);
    const unseen = new Map(statements.entries());
    const probe = (index: number): void => {
      const actor = runningActor();
      // A callback continues after a crash point, but a real process would not.
      if (actor === null || actor.isDead || actor.machine.name === CLIENTS) return;
      this.#lastUserEvent = this.#world.steps;
      const position = unseen.get(index);
      if (position === undefined) return;
      unseen.delete(index);
      const place = this.places.at(filename, ...position);
      if (place !== null)
        this.statements.set([filename, index].join(), {
          place,
          atMs: this.#world.nowMs,
          node: actor.machine.name,
        });
    };
    return function (this: unknown, ...locals: unknown[]) {
      return body.call(this, probe, ...locals);
    };
  }
}
