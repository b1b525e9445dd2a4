// The toolbar that searches operations by text, key, client, kind and outcome. Operations that do
// not match are dimmed in the diagram and omitted from the table.

import { formatDecimal } from '../../base/numbers.ts';
import type { Search } from '../view/search.ts';
import { OPERATION_PROPERTY_BY_FIELD, isSearching, NO_SEARCH } from '../view/search.ts';
import { button, element, selectOption } from './elements.ts';
import type { Timeline } from './timeline.ts';
import { searchFor, selectNextMatch } from './timeline.ts';

/** Maximum number of options in a dropdown. Other values can be found with the text search. */
const OPTIONS_MAX = 300;

const FACET_LABELS = { key: 'Key', client: 'Client', kind: 'Kind', outcome: 'Outcome' } as const;

type Facet = keyof typeof FACET_LABELS;
const FACETS = Object.keys(FACET_LABELS) as Facet[];

export interface SearchBar {
  readonly root: HTMLElement;
  readonly field: HTMLInputElement;
  /** Displays the number of matching operations next to the toolbar's toggle button. */
  readonly count: HTMLElement;
  /** Applies a search, such as one from the URL, without calling `onSearch`. */
  show(search: Search): void;
}

const collator = new Intl.Collator('en', { numeric: true });

function createFacetSelect(timeline: Timeline, part: Facet): HTMLSelectElement {
  const dropdown = element('select', '');
  dropdown.setAttribute('aria-label', FACET_LABELS[part]);
  const field = OPERATION_PROPERTY_BY_FIELD[part];
  const values = new Set(timeline.view.operations.map((operation) => operation[field]));
  values.delete('');
  const sorted = [...values].sort((left, right) => collator.compare(left, right));
  dropdown.append(new Option(`${FACET_LABELS[part]}: any`, ''));
  for (const value of sorted.slice(0, OPTIONS_MAX)) dropdown.append(new Option(value, value));
  return dropdown;
}

function createSearchInput(): HTMLInputElement {
  const input = element('input', '');
  input.type = 'search';
  input.placeholder = 'Find operations';
  input.setAttribute('aria-label', 'Find operations');
  input.setAttribute('aria-keyshortcuts', '/');
  input.autocomplete = 'off';
  input.spellcheck = false;
  return input;
}

function formatMatchCount({ matches, view }: Timeline): string {
  const total = view.operations.length;
  const prefix = matches === null ? '' : `${formatDecimal(matches.length)} of `;
  return `${prefix}${formatDecimal(total)} ${total === 1 ? 'operation' : 'operations'}`;
}

/**
 * Creates the search toolbar. `refreshTable` is called on every search change, and `onSearch` only
 * on changes made by the user.
 */
export function createSearchBar(
  timeline: Timeline,
  refreshTable: () => void,
  onSearch: () => void,
): SearchBar {
  const field = createSearchInput();
  const choices = FACETS.map((part) => ({ part, choice: createFacetSelect(timeline, part) }));
  const count = element('output', 'found');
  const read = (): Search => {
    const entries = choices.map(({ part, choice }) => [part, choice.value]);
    return { ...(Object.fromEntries(entries) as Record<Facet, string>), find: field.value };
  };
  const clear = button('Clear', 'Clear the search', () => {
    apply(NO_SEARCH);
    onSearch();
    field.focus();
  });
  const buttons = [
    button('↑', 'Previous match', () => {
      selectNextMatch(timeline, -1);
    }),
    button('↓', 'Next match', () => {
      selectNextMatch(timeline, 1);
    }),
    clear,
  ];
  const apply = (search: Search): void => {
    // Assign only a changed value, so that the caret does not move while the user types.
    if (field.value !== search.find) field.value = search.find;
    for (const { part, choice } of choices) selectOption(choice, search[part]);
    searchFor(timeline, search);
    refreshTable();
    count.textContent = formatMatchCount(timeline);
    clear.disabled = !isSearching(search);
  };
  const search = (): void => {
    apply(read());
    onSearch();
  };
  field.addEventListener('input', search);
  for (const { choice } of choices) choice.addEventListener('change', search);
  const root = element(
    'search',
    'controls search',
    field,
    ...choices.map(({ choice }) => choice),
    element('div', 'buttons', ...buttons),
  );
  root.setAttribute('aria-label', 'Operations');
  root.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') {
      clear.click();
      event.preventDefault();
    } else if (event.key === 'Enter' && event.target === field) {
      selectNextMatch(timeline, event.shiftKey ? -1 : 1);
      event.preventDefault();
    }
  });
  apply(timeline.search);
  return { root, field, count, show: apply };
}
