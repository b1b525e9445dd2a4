// Parses and formats the URL fragments that link to a view of a run.
//
// Target: `#op=3` selects an item in the first run, `#run=1&op=3` selects an item in another run,
// and `#step=340` goes to a step.
//
// Operation search: `key=x&outcome=info`.
//
// Message filter: `from=r0&to=r2&both=yes&slot=3-7&lost=only&hide=heartbeat`.
//
// View settings: `view=120-340` (milliseconds), `view=all`, `without=c1,r2` (hidden lanes),
// `tables=view`, `fold=no`, `compare=no` and `rows=all`. `show=failure` or `show=all` is added only
// if the other parameters do not imply it.

import type { MessageFilter } from '../view/message-filter.ts';
import { isDefaultHiddenSet, DEFAULT_MESSAGE_FILTER } from '../view/message-filter.ts';
import type { Search } from '../view/search.ts';
import { NO_SEARCH, SEARCH_FIELDS } from '../view/search.ts';
import type { TimeRange } from './lazy-lists.ts';

export interface LinkTarget {
  readonly run: number;
  /** An item name such as `op=3`, a step such as `step=340`, or null for the run itself. */
  readonly item: string | null;
}

/** The display settings of a run that are saved in the URL. */
export interface ViewSettings {
  /** The visible time range, or null for the initial range. */
  readonly stretch: TimeRange | 'all' | null;
  /** Whether idle intervals are compressed. */
  readonly fold: boolean;
  /**
   * Whether the step-by-step view compares this run with the same scenario on unmodified kvpaxos.
   */
  readonly compare: boolean;
  /** Whether the step-by-step view shows every row of each replica's state. */
  readonly allRows: boolean;
  /**
   * Whether only the items related to the failure are shown. Null if the run has no failure view.
   */
  readonly isFailure: boolean | null;
  /** IDs of the hidden lanes. */
  readonly without: ReadonlySet<string>;
  /** Whether the tables are limited to the visible time range. */
  readonly tablesFollow: boolean;
}

export const DEFAULT_VIEW_SETTINGS: ViewSettings = {
  stretch: null,
  fold: true,
  compare: true,
  allRows: false,
  isFailure: null,
  without: new Set(),
  tablesFollow: false,
};

const VIEW_PARAMS = ['view', 'without', 'tables', 'fold', 'compare', 'rows', 'show'] as const;

const FILTER_PARAMS = ['from', 'to', 'both', 'slot', 'lost', 'hide'] as const;

const ITEM_KINDS = ['op', 'msg', 'fault', 'period', 'event', 'step'];

/**
 * Returns the run and item that a fragment links to, or null if the fragment does not refer to a
 * run.
 */
export function parseLinkTarget(fragment: string): LinkTarget | null {
  const params = new URLSearchParams(fragment.replace(/^#/, ''));
  const run = Number(params.get('run') ?? '0');
  if (!Number.isInteger(run) || run < 0) return null;
  for (const kind of ITEM_KINDS) {
    const id = params.get(kind);
    if (id !== null && /^\d+$/.test(id)) return { run, item: `${kind}=${id}` };
  }
  const hasSettings = [...SEARCH_FIELDS, ...FILTER_PARAMS, ...VIEW_PARAMS].some((part) =>
    params.has(part),
  );
  return params.has('run') || hasSettings ? { run, item: null } : null;
}

/** Parses the operation search in a fragment. */
export function parseSearch(fragment: string): Search {
  const params = new URLSearchParams(fragment.replace(/^#/, ''));
  const parts = SEARCH_FIELDS.map((part) => [part, params.get(part) ?? '']);
  return { ...NO_SEARCH, ...(Object.fromEntries(parts) as Partial<Search>) };
}

const parseList = (names: string | null): ReadonlySet<string> =>
  new Set((names ?? '').split(',').filter(Boolean));

/**
 * Parses the message filter in a fragment. Returns null if the fragment has no filter parameters.
 */
export function parseFilter(fragment: string): MessageFilter | null {
  const params = new URLSearchParams(fragment.replace(/^#/, ''));
  if (!FILTER_PARAMS.some((part) => params.has(part))) return null;
  const text = (part: (typeof FILTER_PARAMS)[number]): string => params.get(part) ?? '';
  const hide = params.get('hide');
  return {
    hidden: hide === null ? DEFAULT_MESSAGE_FILTER.hidden : parseList(hide),
    from: text('from'),
    to: text('to'),
    both: text('both') !== '',
    slot: text('slot'),
    lost: text('lost') !== '',
  };
}

/**
 * Returns whether a link without a `show` parameter should open the whole run instead of only the
 * failure. This applies to links with search, filter, view or step parameters, so that older links
 * keep working.
 */
const impliesWholeRun = (params: URLSearchParams): boolean =>
  [...SEARCH_FIELDS, ...FILTER_PARAMS, ...VIEW_PARAMS, 'step'].some((part) => params.has(part));

/** Parses the view settings in a fragment. Unspecified settings are omitted from the result. */
export function parseViewSettings(fragment: string): Partial<ViewSettings> {
  const params = new URLSearchParams(fragment.replace(/^#/, ''));
  const view = params.get('view') ?? '';
  const ends = /^(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)$/.exec(view);
  const fromMs = Number(ends?.[1]);
  const toMs = Number(ends?.[2]);
  return {
    ...(view === 'all' ? { stretch: view } : fromMs < toMs ? { stretch: { fromMs, toMs } } : {}),
    ...(params.has('without') ? { without: parseList(params.get('without')) } : {}),
    ...(params.has('tables') ? { tablesFollow: params.get('tables') === 'view' } : {}),
    ...(params.has('fold') ? { fold: params.get('fold') !== 'no' } : {}),
    ...(params.has('compare') ? { compare: params.get('compare') !== 'no' } : {}),
    ...(params.has('show')
      ? { isFailure: params.get('show') !== 'all' }
      : impliesWholeRun(params)
        ? { isFailure: false }
        : {}),
    ...(params.has('rows') ? { allRows: params.get('rows') === 'all' } : {}),
  };
}

const encodeParam = (part: readonly [string, string]): string =>
  new URLSearchParams([[...part]]).toString().replaceAll('%2C', ',');

function viewParams(settings: ViewSettings): string[] {
  const { stretch: range, without: hiddenLanes, tablesFollow, fold, compare, allRows } = settings;
  const view =
    range === null || range === 'all' ? range : `${String(range.fromMs)}-${String(range.toMs)}`;
  return [
    ...(view === null ? [] : [`view=${view}`]),
    ...(hiddenLanes.size === 0 ? [] : [encodeParam(['without', [...hiddenLanes].join(',')])]),
    ...(tablesFollow ? ['tables=view'] : []),
    ...(fold ? [] : ['fold=no']),
    ...(compare ? [] : ['compare=no']),
    ...(allRows ? ['rows=all'] : []),
  ];
}

function filterParams({ hidden, from, to, both, slot, lost }: MessageFilter): [string, string][] {
  const parts: [string, string][] = [
    ['from', from],
    ['to', to],
    ['both', both ? 'yes' : ''],
    ['slot', slot.trim()],
    ['lost', lost ? 'only' : ''],
  ];
  const nonEmpty = parts.filter(([, value]) => value !== '');
  return isDefaultHiddenSet(hidden)
    ? nonEmpty
    : [...nonEmpty, ['hide', [...hidden].sort().join(',')]];
}

export function formatDeepLink(
  { run, item }: LinkTarget,
  search: Search = NO_SEARCH,
  filter: MessageFilter = DEFAULT_MESSAGE_FILTER,
  settings: ViewSettings = DEFAULT_VIEW_SETTINGS,
): string {
  const nonEmpty = SEARCH_FIELDS.filter((part) => search[part] !== '');
  const parts = [
    ...(run === 0 ? [] : [`run=${String(run)}`]),
    ...(item === null ? [] : [item]),
    ...nonEmpty.map((part) => encodeParam([part, search[part]])),
    ...filterParams(filter).map(encodeParam),
    ...viewParams(settings),
  ];
  const { isFailure } = settings;
  const isWholeRunImplied = impliesWholeRun(new URLSearchParams(parts.join('&')));
  if (isFailure !== null && isFailure === isWholeRunImplied)
    parts.push(isFailure ? 'show=failure' : 'show=all');
  return `#${parts.join('&')}`;
}

/** Returns the number in an item name such as `step=340`, or null if the item is not a step. */
export function stepNumber(item: string | null): number | null {
  return item?.startsWith('step=') === true ? Number(item.slice(5)) : null;
}
