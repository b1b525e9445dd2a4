/** Explains violations of session guarantees in plain text. */

import { item } from '../base/ints.ts';
import { hasBit } from './bits.ts';
import type { Contradiction, SessionAnalysis } from './session-check.ts';
import { isIssuedBefore } from './sessions.ts';

/** Returns one sentence for each step of the contradiction. `describe` formats an operation. */
export function describeSessionViolation(
  analysis: SessionAnalysis,
  contradiction: Contradiction,
  describe: (id: number) => string,
): string[] {
  switch (contradiction.kind) {
    case 'never-written':
      return [
        `${describe(contradiction.read)} saw a value that the writes in this history cannot produce.`,
      ];
    case 'not-seen':
      return [
        `${describe(contradiction.write)} must be visible to ${describe(contradiction.read)}, but its result shows otherwise.`,
      ];
    case 'cycle':
      return contradiction.writes.map((write, index) => {
        const next = item(contradiction.writes, (index + 1) % contradiction.writes.length);
        const reason = explainWriteOrder(analysis, write, next, describe);
        return `${describe(write)} comes before ${describe(next)}: ${reason}.`;
      });
  }
}

/** Explains why `write` must precede `next` in the order in which all servers apply writes. */
function explainWriteOrder(
  analysis: SessionAnalysis,
  write: number,
  next: number,
  describe: (id: number) => string,
): string {
  if (isIssuedBefore(analysis.sessions, write, next))
    return 'their session issued them in this order';
  const { writes, visibleWrites, observations } = analysis;
  for (const [id, observation] of observations) {
    if (observation.kind !== 'writes') continue;
    const { chain } = observation;
    const index = chain.indexOf(next);
    if (index > 0 && chain[index - 1] === write)
      return `${describe(id)} saw them applied in this order`;
    if (id === next && chain.at(-1) === write)
      return 'the second saw the value written by the first';
    const visible = visibleWrites.get(id);
    if (chain[0] !== next || visible === undefined || chain.includes(write)) continue;
    const isSameKey = keyOf(analysis, write) === keyOf(analysis, next);
    if (isSameKey && hasBit(visible, item(writes.numberOf, write))) {
      return `the first write must be visible to ${describe(id)}, which saw the second`;
    }
  }
  return 'the first write was visible to the session that issued the second';
}

function keyOf({ operations }: SessionAnalysis, id: number): string {
  return item(operations, id).input.key;
}
