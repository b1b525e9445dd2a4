/** Runs tasks in order. Each task calls `next` when it has finished. */
export class Lane {
  readonly #tasks: ((next: () => void) => void)[] = [];

  add(task: (next: () => void) => void): void {
    if (this.#tasks.push(task) === 1) this.#start();
  }

  #start(): void {
    this.#tasks[0]?.(() => {
      this.#tasks.shift();
      this.#start();
    });
  }
}
