// The order of a run, kept in its scenario. Programs answer sooner in one run than in the next, so pauses alone do
// not bring back a read that began just after a write had ended.

import type { Refuse } from './schema-parts.ts';
import type { PlannedOperation, Scenario } from './scenario.ts';

/**
 * When an operation was under way. It is not asked before `fromMs`, nor before all has happened that has an earlier
 * time: other such operations began or ended, faults began or ended. Faults wait for their turn likewise.
 */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export function spanOf(planned: PlannedOperation & { readonly span?: Span }): Span | null {
  return planned.span ?? null;
}

/** Spans that contradict the order of their client would wait for each other for ever. */
export function checkSpans({ clients }: Pick<Scenario, 'clients'>, refuse: Refuse): void {
  clients.forEach(({ operations }, client) => {
    let lastMs = 0;
    operations.forEach((planned, place) => {
      const span = spanOf(planned);
      if (span === null) return;
      for (const end of ['fromMs', 'toMs'] as const) {
        const path = ['clients', client, 'operations', place, 'span', end];
        const expected = `at least ${String(lastMs)}: a client does one thing after the other`;
        if (span[end] < lastMs) refuse(path, expected);
        lastMs = span[end];
      }
    });
  });
}
