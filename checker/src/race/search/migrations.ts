/** Picks a case that changes the schema. Its conflicts are unknown, so the planner cannot aim a pause at them. */

import type { Plan } from '../engine/plan.ts';
import { clientsOf, isSetup } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { eventMessages } from '../services/message-text.ts';

/** Even with `IF NOT EXISTS`, such a statement checks and changes the catalog in separate steps. */
const SCHEMA_CHANGE = /^\s*create\s+(schema|table|extension|type|(unique\s+)?index)\b/i;

function changesSchema({ turn }: Run['trace'][number]): boolean {
  const content = eventMessages.get(turn)?.content;
  return content !== undefined && 'sql' in content && SCHEMA_CHANGE.test(content.sql);
}

export class Migrations {
  #plan: Plan | undefined;
  #isTaken = false;

  add({ plan: { calls, last }, trace }: Run): void {
    if (this.#plan || clientsOf(calls.filter((call) => !isSetup(call))).length < 2) return;
    if (trace.some(changesSchema)) this.#plan = { calls, last, order: [] };
  }

  /** Returns the first such case, once. */
  take(): Plan | undefined {
    if (this.#isTaken) return undefined;
    this.#isTaken = this.#plan !== undefined;
    return this.#plan;
  }
}
