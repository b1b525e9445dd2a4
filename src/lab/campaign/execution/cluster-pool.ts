// Runs the cases of real servers on as many clusters as the machine has room for, all in this process. A
// second cluster starts only if the first uses nothing outside itself, and stays only if both pass a trial.
// The campaign trusts only the passes among cases that had company, and examines the others through `alone`.

import { setMaxListeners } from 'node:events';
import type { Plan } from '../../generate/generate.ts';
import type { RunningSystem } from '../../run/system.ts';
import type { WatchedOutcome, WatchOptions } from '../../run/watch.ts';
import { FOR_ANOTHER_CASE } from '../../run/watch.ts';
import type { CampaignRequest } from '../request.ts';
import type { Tally } from '../statistics/tally.ts';
import type { Backend } from './backend.ts';
import { shouldStopCampaign } from './batch-queue.ts';
import type { BatchResult } from './batch.ts';
import { findDisturbance } from './cluster-trial.ts';
import { TIMER_MS_MAX } from './deadline.ts';
import type { BatchSettings, BatchWatch } from './execute-batch.ts';
import { executeBatch } from './execute-batch.ts';
import type { StartedHosts } from './hosts.ts';
import type { Load } from './machine-load.ts';
import { MEASURE_EVERY_MS, newLoadMeter } from './machine-load.ts';

const CLUSTERS_MAX = 8;

/** A further cluster starts only if this much of the campaign remains. */
const WORK_LEFT_MIN = { cases: 8, seconds: 15 } as const;

/** The start of the second cluster and the trial may take this share of the time limit. */
const TRIAL_SHARE = 1 / 4;

/** A cluster stops after this many measurements of excessive load in a row. Starts and restarts cause shorter peaks. */
const OVERLOADS_MAX = 4;

/** For each cluster, this many results may wait behind a slow case. */
const RESULTS_PER_CLUSTER = 8;

interface PoolSettings {
  readonly hosts: StartedHosts;
  readonly batch: BatchSettings & { readonly watch: BatchWatch };
  readonly limits: Pick<CampaignRequest, 'casesMax' | 'secondsMax' | 'clustersMax' | 'signal'>;
  readonly tally: Tally;
  readonly onHint: (text: string) => void;
}

const firstLineOf = (error: unknown): string =>
  String(error instanceof Error ? error.message : error).split('\n')[0] ?? '';

export class ClusterPool implements Backend {
  readonly batchSize = 1;
  /** Called when `width` has grown. */
  onGrowth: () => void = () => undefined;
  readonly #settings: PoolSettings;
  readonly #first: RunningSystem;
  /** The instances that take cases, and those among them that have none. */
  readonly #members: Set<RunningSystem>;
  #idle: RunningSystem[];
  /** The cases that wait for an instance, in their order. */
  readonly #waiting: ((running: RunningSystem | null) => void)[] = [];
  /** The cases, starts and stops in progress. */
  readonly #work = new Set<Promise<unknown>>();
  /** The cases that have run while another cluster was up. */
  readonly #accompanied = new Set<number>();
  /** Each ends one case that runs in company. */
  readonly #cases = new Set<AbortController>();
  readonly #stopping = new AbortController();
  readonly #signal: AbortSignal;
  readonly #timer: NodeJS.Timeout;
  #ceiling: number;
  #started = 1;
  #load: Load = 'high';
  #overloads = 0;
  /** True from the start of a second cluster until all clusters have stopped. */
  #hasCompany = false;
  /** The number of clusters that are starting. */
  #starting = 0;
  /**
   * The resources that a second cluster would share. Undefined until a case has shown them, so the first
   * case runs alone. A bug that it finds then costs neither a trial nor a second run.
   */
  #outside: readonly string[] | undefined;
  #hasPassedTrial = false;
  /** Pending while the clusters stop. */
  #separation: Promise<void> | null = null;
  #isHeld = false;

  constructor(settings: PoolSettings) {
    this.#settings = settings;
    this.#first = settings.hosts.running;
    this.#members = new Set([this.#first]);
    this.#idle = [this.#first];
    this.#ceiling = settings.limits.clustersMax ?? CLUSTERS_MAX;
    this.#signal = AbortSignal.any([settings.batch.watch.signal, this.#stopping.signal]);
    setMaxListeners(0, this.#signal);
    const measure = newLoadMeter();
    this.#timer = setInterval(() => this.#onLoad(measure(this.width)), MEASURE_EVERY_MS).unref();
  }

  get width(): number {
    return this.#members.size;
  }

  get ahead(): number {
    return this.width === 1 ? 1 : RESULTS_PER_CLUSTER * this.width;
  }

  get #isPaused(): boolean {
    return this.#isHeld || this.#separation !== null;
  }

  get #hasWorkLeft(): boolean {
    const { limits, tally } = this.#settings;
    const secondsMax = (limits.secondsMax ?? Infinity) - WORK_LEFT_MIN.seconds;
    const hasCases = tally.sum.cases + WORK_LEFT_MIN.cases <= (limits.casesMax ?? Infinity);
    return hasCases && !shouldStopCampaign({ ...limits, secondsMax }, tally);
  }

  /** A start mostly waits, so several may overlap. The pool at most doubles before their load shows. */
  get #mayGrow(): boolean {
    const hasRoom = this.width + this.#starting < Math.min(this.#ceiling, 2 * this.width);
    return hasRoom && this.#load === 'low' && !this.#isPaused && this.#hasWorkLeft;
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const forget = (): void => void this.#work.delete(settled);
    const settled = work.then(forget, forget);
    this.#work.add(settled);
    return work;
  }

  async #untilIdle(): Promise<void> {
    while (this.#work.size > 0) await Promise.all(this.#work);
  }

  run(cases: readonly number[], plans: readonly Plan[] | null): Promise<BatchResult | null> {
    return new Promise((resolve) => {
      this.#waiting.push((running) =>
        resolve(running && this.#track(this.#runOn(running, cases, plans))),
      );
      this.#assign();
    });
  }

  #assign(): void {
    while (!this.#isPaused && this.#idle.length > 0 && this.#waiting.length > 0)
      this.#waiting.shift()?.(this.#idle.shift() as RunningSystem);
  }

  async #runOn(
    running: RunningSystem,
    cases: readonly number[],
    plans: readonly Plan[] | null,
  ): Promise<BatchResult> {
    try {
      // The start of a second cluster must not disturb a case that counts as having run alone.
      if (!this.#hasCompany && this.#outside && this.#mayGrow) await this.#addSecond();
      if (this.#hasCompany) return await this.#runInCompany(running, cases, plans);
      return await executeBatch(this.#inspecting(running), this.#settings.batch, cases, plans);
    } finally {
      this.#release(running);
    }
  }

  /** Announces no violation. A suspected stall ends the other cases, and gets the rest of its wait alone. */
  #runInCompany(
    running: RunningSystem,
    cases: readonly number[],
    plans: readonly Plan[] | null,
  ): Promise<BatchResult> {
    const { batch } = this.#settings;
    const own = new AbortController();
    const onEarlyResult: BatchWatch['onEarlyResult'] = (early) => {
      if (early.judged.judgement.signature !== null) return;
      for (const other of this.#cases) if (other !== own) other.abort(FOR_ANOTHER_CASE);
      void this.#backOff();
      batch.watch.onEarlyResult(early);
    };
    const signal = AbortSignal.any([this.#signal, own.signal]);
    const watch = { ...batch.watch, signal, onEarlyResult };
    for (const index of cases) this.#accompanied.add(index);
    this.#cases.add(own);
    return executeBatch(running, { ...batch, watch }, cases, plans).finally(() =>
      this.#cases.delete(own),
    );
  }

  /** Lets each run show the outside resources, until one has been found or a trial has passed. */
  #inspecting(running: RunningSystem): RunningSystem {
    if (this.#outside?.length || this.#ceiling === 1 || this.#hasPassedTrial) return running;
    return {
      stop: () => running.stop(),
      execute: async (scenario, given) => {
        const options: WatchOptions = { ...given, inspectsNodes: true };
        const outcome: WatchedOutcome = await running.execute(scenario, options);
        this.#outside = outcome.outsideResources ?? this.#outside;
        return outcome;
      },
    };
  }

  #stayAlone(reason: string): void {
    this.#ceiling = 1;
    if (this.#hasWorkLeft)
      this.#settings.onHint(`running one cluster at a time, because ${reason}`);
  }

  #release(running: RunningSystem): void {
    const isSurplus = running !== this.#first && this.#overloads >= OVERLOADS_MAX;
    if (this.#separation === null && !isSurplus) {
      this.#idle.push(running);
      return this.#assign();
    }
    this.#overloads = 0;
    this.#retire(running);
    if (this.width === 1) void this.#separate();
  }

  /** The first instance starts new servers for its next run. */
  #retire(running: RunningSystem): void {
    if (running !== this.#first) this.#members.delete(running);
    void this.#track(running.stop());
  }

  #onLoad(load: Load): void {
    this.#load = load;
    this.#overloads = load === 'excessive' ? this.#overloads + 1 : 0;
    if (this.width > 1 && this.#mayGrow) void this.#track(this.#addFurther());
  }

  async #addSecond(): Promise<void> {
    const [shared] = this.#outside ?? [];
    if (shared !== undefined) return this.#stayAlone(shared);
    const { limits } = this.#settings;
    const overdue = new AbortController();
    const msMax = Math.min(1000 * TRIAL_SHARE * (limits.secondsMax ?? Infinity), TIMER_MS_MAX);
    const timer = setTimeout(() => overdue.abort(), msMax);
    const signal = AbortSignal.any([this.#signal, overdue.signal]);
    const problem = await this.#startSecond(signal);
    clearTimeout(timer);
    const cause = overdue.signal.aborted ? 'it took too long' : problem;
    if (problem !== null) this.#stayAlone(`a trial with a second cluster failed: ${cause}`);
  }

  /** Resolves to the reason why the second cluster cannot stay, or to null. */
  async #startSecond(signal: AbortSignal): Promise<string | null> {
    const { hosts, batch, onHint } = this.#settings;
    this.#hasCompany = true;
    let second: RunningSystem | undefined;
    let problem: string | null = null;
    try {
      second = await hosts.start('live', { signal, clusterNumber: this.#started++ });
      if (!this.#hasPassedTrial)
        problem = await findDisturbance({ ...batch, signal, first: this.#first, second });
    } catch (error) {
      problem = firstLineOf(error);
    }
    if (second !== undefined && problem === null) {
      this.#admit(second);
      if (!this.#hasPassedTrial) onHint('running several clusters at once, while the CPU has room');
      this.#hasPassedTrial = true;
      return null;
    }
    // The second cluster may have changed the state of the first.
    await second?.stop();
    await this.#first.stop();
    this.#hasCompany = false;
    return firstLineOf(problem);
  }

  async #addFurther(): Promise<void> {
    this.#starting++;
    const request = { signal: this.#signal, clusterNumber: this.#started++ };
    const running = await this.#settings.hosts.start('live', request).catch(() => null);
    this.#starting--;
    if (running === null) this.#ceiling = Math.min(this.#ceiling, this.width);
    else this.#admit(running);
  }

  #admit(running: RunningSystem): void {
    this.#members.add(running);
    this.#overloads = 0;
    this.#release(running);
    this.onGrowth();
  }

  /** Separates the clusters after a problem. The pool then stays smaller than it was. */
  #backOff(): Promise<void> {
    if (this.#hasCompany && this.#separation === null)
      this.#ceiling = Math.max(1, Math.min(this.#ceiling, this.width - 1));
    return this.#separate();
  }

  /** Stops each cluster when its case has ended. */
  #separate(): Promise<void> {
    if (!this.#hasCompany || this.#separation !== null)
      return this.#separation ?? Promise.resolve();
    for (const running of this.#idle.splice(0)) this.#retire(running);
    this.#separation = this.#untilIdle().then(() => {
      this.#separation = null;
      this.#hasCompany = false;
      this.#idle = [this.#first];
      this.#assign();
    });
    return this.#separation;
  }

  /** Returns whether a case has run while another cluster was up, and forgets the case. */
  takeCompany(index: number): boolean {
    return this.#accompanied.delete(index);
  }

  /** Runs `work` while no case runs. `hosts.running` then has servers that never ran beside others. */
  async alone<T>(work: () => Promise<T>): Promise<T> {
    this.#isHeld = true;
    try {
      await this.#backOff();
      await this.#untilIdle();
      return await work();
    } finally {
      this.#isHeld = false;
      this.#assign();
    }
  }

  /** Runs cases again. Call it within `alone`. */
  runAlone(cases: readonly number[], plans: readonly Plan[] | null): Promise<BatchResult> {
    return executeBatch(this.#first, this.#settings.batch, cases, plans);
  }

  /** Keeps the pool at one cluster. Call it within `alone`. */
  distrust(): void {
    this.#ceiling = 1;
  }

  withdraw(): void {
    for (const cancel of this.#waiting.splice(0)) cancel(null);
  }

  /** Leaves `hosts.running` usable. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.withdraw();
    this.#ceiling = 1;
    this.#stopping.abort();
    await this.#separate();
  }
}
