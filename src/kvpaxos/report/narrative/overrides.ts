// Matches a scenario's overrides to the messages, disk syncs and election timeouts that they affect
// in a trace.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { SentFrame } from '../../testing/type-extensions.ts';
import { formatMessageSubject } from '../../protocol/message-descriptors.ts';
import type { MessageAddress, Override } from '../../../lab/scenario/scenario.ts';
import { describeOverride } from '../../../lab/narrative/descriptions.ts';

type Effect = (TraceEntry & { readonly kind: 'replica' | 'client' })['effects'][number];
/** Any message that a replica or client sends. */
type SentMessage = Extract<Effect, { readonly message: unknown }>['message'];

export interface OverrideNarrator {
  /** The overrides that have not matched an event yet. */
  readonly pending: Set<Override>;
  /** The number of disk syncs so far, per replica. */
  readonly syncs: Map<number, number>;
  /** The number of election timeouts set so far, per replica. */
  readonly timeouts: Map<number, number>;
}

export function newOverrideNarrator(overrides: readonly Override[]): OverrideNarrator {
  return { pending: new Set(overrides), syncs: new Map(), timeouts: new Map() };
}

type MessageOverride = Extract<Override, MessageAddress>;

/**
 * Describes the overrides applied to a message: all pending overrides that target the next
 * occurrence of that message.
 */
export function narrateMessageOverrides(
  narrator: OverrideNarrator,
  from: string,
  frame: SentFrame,
  message: SentMessage,
): string[] {
  if (frame.because !== 'override') return [];
  const about = formatMessageSubject(message);
  const candidates = [...narrator.pending].filter((override): override is MessageOverride => {
    if (!('message' in override) || override.message !== message.kind) return false;
    return override.from === from && override.to === frame.to && override.about === about;
  });
  const next = Math.min(...candidates.map(({ occurrence }) => occurrence));
  const applied = candidates.filter(({ occurrence }) => occurrence === next);
  for (const override of applied) narrator.pending.delete(override);
  return applied.map((override) => describeOverride(override));
}

function consumeOverride(
  narrator: OverrideNarrator,
  counts: Map<number, number>,
  replica: number,
  matches: (override: Override, occurrence: number) => boolean,
): string | null {
  const occurrence = counts.get(replica) ?? 0;
  counts.set(replica, occurrence + 1);
  for (const override of narrator.pending) {
    if (!matches(override, occurrence)) continue;
    narrator.pending.delete(override);
    return describeOverride(override);
  }
  return null;
}

/** Counts a replica's disk sync and describes the override that applies to it, if any. */
export function narrateSyncOverride(narrator: OverrideNarrator, replica: number): string | null {
  return consumeOverride(narrator, narrator.syncs, replica, (override, occurrence) => {
    return (
      override.kind === 'slow-sync' && override.replica === replica && override.sync === occurrence
    );
  });
}

/** Counts a replica's election timeout and describes the override that applies to it, if any. */
export function narrateTimeoutOverride(narrator: OverrideNarrator, replica: number): string | null {
  return consumeOverride(narrator, narrator.timeouts, replica, (override, occurrence) => {
    if (override.kind !== 'election-jitter' || override.replica !== replica) return false;
    return override.timeout === occurrence;
  });
}

/** Describes the overrides whose target event never occurred. */
export function describeUnusedOverrides(narrator: OverrideNarrator): string[] {
  return [...narrator.pending].map((override) => `unused override: ${describeOverride(override)}`);
}
