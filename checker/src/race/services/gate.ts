/** Records each message whose turn has come, and holds a request until the clock and the data are ready. */

import { DataUse } from '../oracle/data-use.ts';
import type { Content } from '../../wire/protocol.ts';
import type { Change } from '../engine/changes.ts';
import type { Conditions } from '../engine/conditions.ts';
import { Discoveries } from '../engine/discoveries.ts';
import type { Watch } from './data/store.ts';
import type { Access } from '../engine/pending-event.ts';
import type { Backlog } from '../engine/real-services.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER, outsideSimulation } from '../engine/world.ts';
import { BacklogReader } from './backlog.ts';
import type { Embedded } from './embedded.ts';
import type { Message } from './host.ts';
import { isFenced } from '../../wire/sender.ts';
import type { ServiceSettings } from './options.ts';
import { Queues } from './queues.ts';
import { requestAccess } from './request-access.ts';
import { RowIds } from './row-ids.ts';
import type { Server } from './server.ts';
import type { SharedClock } from './shared-clock.ts';
import { WrittenData } from './data/written-data.ts';

export class Gate {
  readonly data: WrittenData;
  readonly dataUse = new DataUse();
  readonly rowIds = new RowIds();
  readonly queues = new Queues();
  readonly #servers: readonly Server[];
  readonly #clock: SharedClock;
  readonly #delayed: Promise<unknown>[] = [];
  readonly #backlog = new BacklogReader();
  #discoveries: Discoveries | null = null;
  #conditions: Conditions = {};
  #isFirstRun = true;
  hasBegunCalls = false;

  constructor(
    settings: readonly ServiceSettings[],
    servers: readonly Server[],
    embedded: readonly Embedded[],
    clock: SharedClock,
    recordsData: boolean,
  ) {
    this.#servers = servers;
    this.#clock = clock;
    this.data = new WrittenData(
      settings.filter((each) => each.kind === 'directory'),
      embedded,
      recordsData,
    );
  }

  async beginRun(world: World, conditions: Conditions): Promise<void> {
    this.#conditions = conditions;
    this.queues.beginRun();
    this.#backlog.beginRun();
    if (this.#isFirstRun) await this.data.loadCatalogs(this.#servers);
    await this.#clock.beginRun(world);
  }

  async beginCalls(world: World | null, knownFacts: Set<string>): Promise<void> {
    this.#discoveries = world && new Discoveries(world, knownFacts);
    // `object` may have run migrations.
    if (this.#isFirstRun) await this.data.loadCatalogs(this.#servers);
    this.#isFirstRun = false;
    await this.rowIds.beginCalls();
    await this.data.beginCalls(this.#conditions.skipsSnapshots);
    this.hasBegunCalls = true;
  }

  watchWrites(world: World, service: string, content: Content): Watch | null {
    return this.hasBegunCalls ? this.data.watch(service, content, world.isConcurrent) : null;
  }

  rotatesRows(service: string, content: Content): boolean {
    if (!this.#conditions.rotatesRows || !this.hasBegunCalls) return false;
    return this.data.stores.get(service)?.isUnordered?.(content) === true;
  }

  async readChanges(): Promise<readonly Change[] | null> {
    const changes = await this.data.readChanges();
    if (this.data.needsRepeat) this.#discoveries?.add('write', String(this.data.revision));
    return changes;
  }

  async skipIds(world: World): Promise<void> {
    await this.data.skipIds();
    await this.rowIds.skipIds(world);
  }

  finishRun(): void {
    this.#clock.finishRun();
    this.hasBegunCalls = false;
  }

  readBacklog(world: World): Promise<Backlog> {
    this.#clock.finishRun();
    return this.#backlog.read(world);
  }

  accessOf(message: Message): Access {
    return message.access ?? requestAccess(message, this.data.effectsOf(message));
  }

  pass(world: World | null, message: Message, deliver: () => unknown): void {
    const ready =
      world === null || isFenced(message.origin)
        ? null
        : outsideSimulation(() => this.#prepare(world, message));
    if (ready === null) return void deliver();
    this.delay(ready.then(deliver));
  }

  /** Makes the next step wait for `work`. */
  delay(work: Promise<unknown>): void {
    // The caller of `takeDelayed` reports the error.
    work.catch(() => undefined);
    this.#delayed.push(work);
  }

  /** Returns the deliveries that the scheduler must await before its next step. */
  takeDelayed(): Promise<unknown>[] {
    return this.#delayed.splice(0);
  }

  /** Returns a promise if the message must not be delivered yet. */
  #prepare(world: World, message: Message): Promise<unknown> | null {
    const server = this.#servers.find(({ settings }) => settings === message.service);
    if (message.kind !== 'question') {
      this.data.requests.noteResponse(message);
      if (server && this.hasBegunCalls) this.rowIds.noteResponse(world, message, server);
      return null;
    }
    const effects = this.data.effectsOf(message);
    const store = this.data.stores.get(message.service.name);
    if (server && this.#backlog.isReading)
      return this.#backlog.beforePoll(message, effects, server, store);
    const caughtUp = this.#clock.beforeRequest(message, effects, server);
    if (server) this.queues.noteRequest(message, effects, server);
    if (!this.hasBegunCalls) return caughtUp;
    world.hasWritten ||= effects.isWrite && message.origin.owner !== SETUP_OWNER;
    if (!message.isImplicit) this.dataUse.noteRequest(world, message, effects);
    this.rowIds.noteRequest(world, message, effects);
    if (server === undefined || !effects.isWrite) return caughtUp;
    const isJob = world.tracksJobs && message.origin.owner === SETUP_OWNER;
    return Promise.all([
      caughtUp,
      this.data.beforeWrite(message),
      isJob && this.#backlog.beforeJobWrite(message, store),
    ]);
  }
}
