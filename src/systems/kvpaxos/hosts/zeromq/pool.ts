// The processes of a system: started ahead of need, kept from case to case, replaced when they die.
// One ROUTER socket reaches them all. Each is connected to each other one before it is needed.

import { Router } from 'zeromq';
import { HostError } from '../../../../lab/run/system.ts';
import type { Ack, Order, Report } from './control.ts';
import { parseReport } from './control.ts';
import { gathering, OutQueue } from './out-queue.ts';
import { Worker } from './worker.ts';

export interface PoolOptions {
  /** Idle processes that stand by for crashes, from the second run on. */
  readonly spares: number;
  /** An order that is not answered within this, after all before it were, ends the case and its processes. */
  readonly ackTimeoutMs: number;
  /** A process must have started within this. */
  readonly startTimeoutMs: number;
  /** Port of the control socket, or 0 for any. */
  readonly controlPort: number;
}

/** Answer to an order with a serial number; `effects` is JSON, empty for none. */
export interface Answer {
  readonly report: Ack | (Report & { readonly kind: 'parked' });
  readonly effects: string;
}

interface Question {
  readonly worker: Worker;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: HostError) => void;
}

type Asking = Extract<Order, { readonly serial: number }>;

interface Addressed {
  readonly id: string;
  readonly text: string;
}

const WATCH_MS = 50;

/** The end of a process is noticed within this. */
const GRACE_MS = 200;

export class ProcessPool {
  readonly #options: PoolOptions;
  readonly #file: string;
  readonly #router: Router;
  readonly #orders: OutQueue<string[]>;
  readonly #order = gathering<Addressed>((orders) => this.#send(orders));
  readonly #workers = new Map<string, Worker>();
  readonly #questions = new Map<number, Question>();
  readonly #watch: NodeJS.Timeout;
  #endpoint = '';
  #started = 0;
  #serials = 0;
  #target = 0;
  #closed = false;
  /** The oldest open question at the last look, and since when it has been that. */
  #oldest = { serial: 0, sinceMs: 0 };
  /** Why the run under way cannot go on. */
  #failure: HostError | null = null;

  private constructor(file: string, options: PoolOptions) {
    this.#file = file;
    this.#options = options;
    this.#router = new Router({
      linger: 0,
      sendHighWaterMark: 0,
      receiveHighWaterMark: 0,
      mandatory: true,
      handover: true,
    });
    this.#orders = new OutQueue<string[]>(this.#router, (error, [id = '']) =>
      this.#onUnsent(error, id),
    );
    this.#watch = setInterval(() => this.#onWatch(), WATCH_MS);
    this.#watch.unref();
  }

  /** Opens the control socket. Rejects with HostError `port`. No process is started yet. */
  static async open(file: string, options: PoolOptions): Promise<ProcessPool> {
    const pool = new ProcessPool(file, options);
    const { controlPort } = options;
    try {
      await pool.#router.bind(`tcp://127.0.0.1:${controlPort === 0 ? '*' : String(controlPort)}`);
    } catch (error) {
      await pool.close();
      const reason = error instanceof Error ? error.message : String(error);
      throw new HostError('port', `cannot open the control socket: ${reason}`, error);
    }
    pool.#endpoint = pool.#router.lastEndpoint ?? '';
    void pool.#readReports();
    return pool;
  }

  /** All processes that live, in order of their start. */
  get workers(): readonly Worker[] {
    return [...this.#workers.values()];
  }

  #spawn(): void {
    const worker = new Worker(`p${String(this.#started++)}`, this.#file, this.#endpoint);
    this.#workers.set(worker.id, worker);
    const { startTimeoutMs } = this.#options;
    const late = setTimeout(() => {
      const message = `process ${worker.id} did not start within ${String(startTimeoutMs)} ms`;
      worker.refuse(new HostError('timeout', message));
    }, startTimeoutMs);
    const settled = (): void => clearTimeout(late);
    worker.ready.then(settled, settled);
    void worker.ended.then(() => this.#onEnded(worker));
  }

  /** Starts processes until as many live as are wanted. */
  #fill(): void {
    const alive = this.workers.filter(({ isDead, dismissed }) => !isDead && !dismissed).length;
    for (let missing = this.#target - alive; missing > 0; missing--) this.#spawn();
  }

  /** Takes `count` processes into a new run and releases those of the one before. */
  async enlist(count: number): Promise<Worker[]> {
    for (const worker of this.#workers.values()) worker.serving = false;
    this.#failure = null;
    // Who replays one scenario would start spares for nothing.
    const spares = this.#target === 0 ? 0 : this.#options.spares;
    this.#target = Math.max(this.#target, count + spares);
    this.#fill();
    const enlisted = this.#idle().slice(0, count);
    for (const worker of enlisted) worker.serving = true;
    await Promise.all(enlisted.map(({ ready }) => ready));
    return enlisted;
  }

  /** Processes that could serve, those that are ready first, the older ones first among them. */
  #idle(): Worker[] {
    const idle = this.workers.filter(
      ({ isDead, dismissed, serving }) => !isDead && !dismissed && !serving,
    );
    return idle.sort((left, right) => Number(right.isReady) - Number(left.isReady));
  }

  /** Takes one more process into the run; a spare that is ready, if there is one. */
  async replacement(): Promise<Worker> {
    this.#fill();
    const chosen = this.#idle()[0];
    if (chosen === undefined) throw new HostError('process-died', 'no process is left to serve');
    chosen.serving = true;
    await chosen.ready;
    return chosen;
  }

  /** A run that ends early leaves questions that nobody will answer: no later one is to be blamed for them. */
  forgetQuestions(): void {
    this.#questions.clear();
  }

  /** Kills a process that takes part in the run, as the run wants it; a new spare is started. */
  kill(worker: Worker): void {
    worker.dismiss();
    this.#fill();
  }

  tell(worker: Worker, order: Exclude<Order, Asking>): void {
    this.#order({ id: worker.id, text: JSON.stringify(order) });
  }

  #send(orders: readonly Addressed[]): void {
    for (const to of new Set(orders.map(({ id }) => id))) {
      const texts = orders.filter(({ id }) => id === to).map(({ text }) => text);
      this.#orders.push([to, `[${texts.join(',')}]`]);
    }
  }

  /** Sends an order and waits for its answer. `order` is given the serial number it must carry. */
  ask(worker: Worker, order: (serial: number) => Asking): Promise<Answer> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (!worker.isReady) return Promise.reject(worker.death());
    const serial = ++this.#serials;
    this.#order({ id: worker.id, text: JSON.stringify(order(serial)) });
    return new Promise((resolve, reject) => {
      this.#questions.set(serial, { worker, resolve, reject });
    });
  }

  async #readReports(): Promise<void> {
    try {
      for await (const [id, text] of this.#router) {
        const worker = this.#workers.get(String(id));
        if (worker !== undefined) this.#onReports(worker, String(text).split('\n'));
      }
    } catch (error) {
      if (!this.#closed) this.#fail(new HostError('socket', 'the control socket failed', error));
    }
  }

  #onReports(worker: Worker, lines: readonly string[]): void {
    for (let at = 0; at < lines.length; at += 2) {
      const report = parseReport(lines[at] ?? '');
      if (report === null) this.#fail(this.#nonsense(worker));
      else this.#onReport(worker, report, lines[at + 1] ?? '');
    }
  }

  #nonsense(worker: Worker): HostError {
    worker.dismiss();
    return new HostError('socket', `process ${worker.id} sent a report that is none`);
  }

  #onReport(worker: Worker, report: Report, effects: string): void {
    switch (report.kind) {
      case 'hello':
        this.#onHello(worker, report.endpoint);
        return;
      case 'unfit':
        worker.refuse(new HostError(report.code, `process ${worker.id}: ${report.message}`));
        return;
      case 'ack':
        worker.undecodable = report.undecodable;
        this.#answer({ report, effects });
        return;
      case 'parked':
        this.#answer({ report, effects });
        return;
    }
  }

  #answer(answer: Answer): void {
    const { serial } = answer.report;
    const question = this.#questions.get(serial);
    // An answer that comes too late was given up on.
    if (question === undefined) return;
    this.#questions.delete(serial);
    question.resolve(answer);
  }

  /** Makes a newcomer and everyone else known to each other. */
  #onHello(newcomer: Worker, endpoint: string): void {
    for (const other of this.#workers.values()) {
      if (other === newcomer || other.endpoint === null || !other.isReady) continue;
      this.tell(other, { kind: 'peer', id: newcomer.id, endpoint });
      this.tell(newcomer, { kind: 'peer', id: other.id, endpoint: other.endpoint });
    }
    newcomer.arrive(endpoint);
  }

  #onEnded(worker: Worker): void {
    this.#workers.delete(worker.id);
    if (this.#closed) return;
    for (const other of this.#workers.values()) {
      if (other.isReady) this.tell(other, { kind: 'gone', id: worker.id });
    }
    if (worker.serving && !worker.dismissed) this.#fail(worker.death());
  }

  /** Ends the run under way: whoever waits hears why. */
  #fail(error: HostError): void {
    this.#failure ??= error;
    for (const { reject } of this.#questions.values()) reject(error);
    this.#questions.clear();
  }

  /** An order could not be sent. Most often the process has just died, which is the better reason. */
  #onUnsent(error: unknown, id: string): void {
    setTimeout(() => {
      const worker = this.#workers.get(id);
      if (this.#closed || worker === undefined || !worker.serving) return;
      worker.dismiss();
      this.#fail(new HostError('socket', `the control connection to process ${id} is lost`, error));
    }, GRACE_MS);
  }

  /** Only the oldest question can be late: the others may be waiting for what comes of it. */
  #onWatch(): void {
    const [oldest] = this.#questions;
    if (oldest === undefined) return;
    const [serial, { worker }] = oldest;
    const nowMs = performance.now();
    if (serial !== this.#oldest.serial) {
      this.#oldest = { serial, sinceMs: nowMs };
      this.tell(worker, { kind: 'due', upTo: serial });
    }
    const { ackTimeoutMs } = this.#options;
    if (nowMs - this.#oldest.sinceMs < ackTimeoutMs) return;
    this.giveUp(`process ${worker.id} did not answer within ${String(ackTimeoutMs)} ms`);
  }

  /**
   * Ends a run in which something is late, and all its processes: who is late may only be waiting for a frame of one
   * that stands still.
   */
  giveUp(message: string): HostError {
    for (const worker of this.workers) if (worker.serving) worker.dismiss();
    const error = new HostError('timeout', message);
    this.#fail(error);
    return error;
  }

  /** Ends all processes and waits until they have. Safe to call twice. */
  async close(): Promise<void> {
    this.#closed = true;
    clearInterval(this.#watch);
    const ended = this.workers.map(({ ended }) => ended);
    for (const worker of this.#workers.values()) worker.dismiss();
    this.#fail(new HostError('socket', 'the host was stopped'));
    await Promise.all(ended);
    this.#router.close();
  }
}
