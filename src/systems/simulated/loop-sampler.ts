// Finds the source line of a node's busy loop. A client library often sends from a callback of its own, so
// the stacks at which the node creates promises count too.

import { promiseHooks } from 'node:v8';
import { isProgramFile, placeOf } from './call-sites.ts';
import type { Environment, Machine } from './process.ts';
import { currentProcess } from './process.ts';
import { captureFrames } from './source-maps.ts';

/** Stacks are slow, so only this many iterations get them. */
const ITERATIONS = 12;
const STACK_DEPTH = 100;

/** The loop is among the outermost frames, because the inner ones return in each iteration. */
const FRAMES_SHOWN = 3;

interface Sample {
  count: number;
  /** The number of frames, of which only the outermost are shown. */
  readonly depth: number;
  readonly isUser: boolean;
}

export class LoopSampler {
  readonly #environment: Environment;
  readonly #machine: Machine;
  readonly #samples = new Map<string, Sample>();
  readonly #stop: () => void;
  #iterations = 0;

  constructor(environment: Environment, machine: Machine) {
    this.#environment = environment;
    this.#machine = machine;
    let removeHook = promiseHooks.onInit(() => this.#sample()) as (() => void) | null;
    this.#stop = () => {
      removeHook?.();
      removeHook = null;
    };
    environment.world.cleanups.push(this.#stop);
  }

  /** A phrase such as `in poll (worker.js:12), called by main (worker.js:30)`, or null. */
  get place(): string | null {
    const [best] = [...this.#samples].sort(
      ([, left], [, right]) =>
        Number(right.isUser) - Number(left.isUser) ||
        (left.isUser ? 0 : right.depth - left.depth) ||
        right.count - left.count,
    );
    return best === undefined ? null : `in ${best[0]}`;
  }

  onIteration(): void {
    if (++this.#iterations > ITERATIONS) this.#stop();
    else this.#sample();
  }

  #sample(): void {
    if (currentProcess()?.machine !== this.#machine) return;
    const calls = captureFrames(STACK_DEPTH).flatMap((frame) => {
      const file = frame.getFileName() ?? '';
      if (!isProgramFile(file)) return [];
      const place = placeOf(frame, file, this.#environment);
      return { place, text: `${frame.getFunctionName() || 'a function'} (${place})` };
    });
    if (calls.length === 0) return;
    const own = calls.filter(({ place }) => !place.includes('node_modules'));
    const text = calls
      .slice(-FRAMES_SHOWN)
      .map((call) => call.text)
      .join(', called by ');
    const sample = this.#samples.get(text) ?? {
      count: 0,
      depth: calls.length,
      isUser: own.length > 0,
    };
    sample.count++;
    this.#samples.set(text, sample);
  }
}
