// Harmless changes that resemble the deliberate liveness bugs, used to check for false positives.

import type { CorrectVariant } from './correct-variant.ts';

export const LIVENESS_VARIANTS: readonly CorrectVariant[] = [
  {
    name: 'awaits-successor-for-long',
    twinOf: 'leads-only-once',
    description:
      'a former leader waits twice the election timeout: the election is delayed but still happens',
    rules: { awaitsSuccessorMs: (electionMs) => 2 * electionMs },
  },
  {
    name: 'news-for-equals',
    twinOf: 'refused-without-news',
    description:
      'a voter also sends decided commands to a rejected candidate whose configuration is current: duplicate decisions are harmless',
    rules: { sendsMissedDecisions: (theirs, ours) => theirs <= ours },
  },
  {
    name: 'asks-after-repeats',
    twinOf: 'gap-unnoticed',
    description:
      'a replica requests missing commands after duplicate decisions as well as after a gap: it only catches up sooner',
    rules: { showsGap: () => true },
  },
  {
    name: 'any-later-configuration',
    twinOf: 'void-configuration-awaited',
    description:
      'a new leader waits for an inherited configuration with any higher number: only the next number can occur',
    rules: {
      endsOpening: (command, { number }) =>
        command.kind === 'configure' && command.configuration.number > number,
    },
  },
  {
    name: 'stops-where-somebody-waits',
    twinOf: 'waits-beyond-its-reign',
    description:
      'a leader that steps down clears its pending requests only if it has any: otherwise there is nothing to clear',
    rules: { stopsWaiting: (waiting) => waiting !== 0 },
  },
  {
    name: 'reads-wait-longer',
    twinOf: 'reads-wait-for-ever',
    description:
      'a follower drops a pending read after three election timeouts instead of one: its read queue still drains eventually',
    rules: { givesUpRead: (waitedMs, electionMs) => waitedMs >= 3 * electionMs },
  },
  {
    name: 'asks-the-other-way-round',
    twinOf: 'asks-the-same',
    description:
      'a client that gets no response tries the replicas in reverse order: it still tries every replica eventually',
    sessionRules: {
      nextToAsk: (cursor, target, replicas) => {
        const next = (cursor + replicas - 1) % replicas;
        return next === target ? (next + replicas - 1) % replicas : next;
      },
    },
  },
];
