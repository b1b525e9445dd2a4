// Reads a view, the store's contents at one log slot, from one replica page by page.

import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import type {
  OpenedView,
  PageRequest,
  ViewMode,
  ViewPage,
  ViewQuery,
  ViewUnavailable,
} from '../protocol/queries.ts';
import type { StreamContext } from './stream.ts';
import { Stream } from './stream.ts';

export interface ListedPage extends ViewPage {
  readonly view: OpenedView;
}

/** Yields pages until one has a `next` of null. Each page has the client's timeout. */
export class Listing extends Stream<ListedPage> {
  readonly #mode: ViewMode;
  readonly #request: PageRequest;
  #replica: ReplicaId;
  #view: OpenedView | null = null;
  /** The position of the next page. Null if the replica holds no view for this listing. */
  #part: number | null = null;
  #deadlineMs = 0;
  #timeoutMs = 0;
  #problem = 'no replica responded';

  constructor(context: StreamContext, mode: ViewMode, request: PageRequest) {
    super(context);
    this.#mode = mode;
    this.#request = request;
    // Start with the client's first replica if it is connected, so that listings spare the leader.
    const { replicas } = context.calls.session;
    this.#replica = this.replicaAfter(replicaId(context.options.firstReplica + replicas - 1));
  }

  protected fetch(): void {
    const { host, options } = this.context;
    this.#deadlineMs = host.nowMs() + options.timing.deadlineMs;
    this.#timeoutMs = 2 * options.timing.retryMs;
    this.#attempt();
  }

  override abort(reason: string): void {
    this.#closeView();
    super.abort(reason);
  }

  #closeView(): void {
    if (this.#view === null || this.#part === null) return;
    this.#part = null;
    const { calls, options } = this.context;
    const query = { close: this.#view.view };
    // Nothing waits for the answer, because the replica closes an unused view on its own.
    calls.queries.send(this.#replica, 'view', query, options.timing.retryMs, () => undefined)();
  }

  #attempt(): void {
    const { host, calls } = this.context;
    const remainingMs = this.#deadlineMs - host.nowMs();
    if (remainingMs <= 0) {
      return this.abort(
        this.#view === null
          ? `cannot open a view of the data: ${this.#problem}`
          : `replica ${String(this.#replica)} stopped responding during the listing; retry from the start`,
      );
    }
    const query: ViewQuery =
      this.#view === null
        ? { open: this.#mode, first: this.#request }
        : { view: this.#view.view, part: this.#part ?? 0, ...this.#request };
    const timeoutMs = Math.min(remainingMs, this.#timeoutMs);
    this.cancel = calls.queries.send(this.#replica, 'view', query, timeoutMs, (answer) =>
      this.#onAnswer(answer as OpenedView | ViewPage | ViewUnavailable | null),
    );
  }

  #onAnswer(answer: OpenedView | ViewPage | ViewUnavailable | null): void {
    if (answer === null || 'problem' in answer) return this.#onProblem(answer?.problem ?? null);
    if (!('slot' in answer)) return this.#onPage(answer);
    this.#view = answer;
    // The replica holds no view for a listing that fits in one page.
    this.#part = answer.page.next;
    this.#onPage(answer.page);
  }

  #onProblem(problem: string | null): void {
    const name = `replica ${String(this.#replica)}`;
    if (this.#view !== null && problem !== null) {
      return this.abort(
        `${name} no longer has the view of the data that was being read: ${problem}; retry from the start`,
      );
    }
    // A large page may need more time on a slow network.
    if (problem === null) this.#timeoutMs *= 2;
    else this.#problem = `${name} reported: ${problem}`;
    if (this.#view !== null) return this.backOff(() => this.#attempt());
    this.#replica = this.replicaAfter(this.#replica);
    this.retrySoon(() => this.#attempt());
  }

  #onPage(page: ViewPage): void {
    if (page.next === null) this.#closeView();
    this.#part = page.next;
    if (this.#view !== null)
      this.finish({ kind: 'ok', value: Object.assign({}, page, { view: this.#view }) });
  }
}
