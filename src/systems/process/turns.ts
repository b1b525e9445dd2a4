// Lets operations and faults begin and end in the order that their scenario has kept (lab/scenario/span.ts).

import type { Scenario } from '../../lab/scenario/scenario.ts';
import { spanOf } from '../../lab/scenario/span.ts';

export class Turns {
  /** Times of what has not happened yet, the earliest last. Without spans nobody waits for anything. */
  readonly #open: number[];
  readonly #waiting = new Map<() => void, number>();

  constructor({ clients, faults }: Scenario) {
    const spans = clients.flatMap(({ operations }) =>
      operations.flatMap((one) => spanOf(one) ?? []),
    );
    const times = [
      ...spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]),
      ...faults.flatMap(({ atMs, forMs }) => [atMs, atMs + forMs]),
    ];
    this.#open = spans.length === 0 ? [] : times.sort((a, b) => b - a);
  }

  /** Resolves when everything has happened that has an earlier time. */
  until(ms: number): Promise<void> {
    return new Promise((resume) => {
      this.#waiting.set(resume, ms);
      this.#wake();
    });
  }

  /** One thing that has this time has happened, or never will. */
  passed(ms: number): void {
    const at = this.#open.lastIndexOf(ms);
    if (at >= 0) this.#open.splice(at, 1);
    this.#wake();
  }

  #wake(): void {
    const earliest = this.#open.at(-1) ?? Infinity;
    for (const [resume, ms] of this.#waiting) {
      if (ms > earliest) continue;
      this.#waiting.delete(resume);
      resume();
    }
  }
}
