/** Pairs the requests of a run with their responses, for its failure report. */

import { UNKNOWN_ACCESS } from '../engine/access.ts';
import type { Access, PendingEvent, RequestFault } from '../engine/pending-event.ts';
import { FINAL_CLIENT } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { EventText } from '../services/message-text.ts';
import { textOf } from '../services/message-text.ts';
import { SETUP_OWNER, instanceOf } from '../engine/world.ts';

export interface Statement extends EventText {
  readonly turn: PendingEvent;
  readonly step: number;
  readonly column: string;
  readonly fault: RequestFault | null;
  readonly access: Access;
  /** The step at which its transaction ends, so that other clients can see its writes. */
  commitStep: number;
  response?: { readonly step: number; readonly text: string; readonly isLost: boolean };
}

export function clientColumn(owner: string): string {
  if (owner === SETUP_OWNER || owner === '') return SETUP_OWNER;
  if (/^s\d/.test(owner)) return 'setup';
  return owner.startsWith(FINAL_CLIENT) ? 'then' : owner.charAt(0);
}

/** Returns the diagram column of an event. The background work of each instance has its own. */
export function columnOf(turn: PendingEvent): string {
  const column = clientColumn(turn.owner);
  const instance = instanceOf(turn);
  return column === SETUP_OWNER && instance !== undefined ? `instance ${instance.index}` : column;
}

/** Returns whether a step only unwinds the code of an instance that has crashed. */
export const isAfterCrash = (turn: PendingEvent, step: number): boolean =>
  step >= (instanceOf(turn)?.crashStep ?? Infinity);

export const beginsTransaction = ({ text }: Statement): boolean =>
  /^(begin|start ?transaction)\b/i.test(text);

export function statementsOf({ trace, isConcurrent }: Run): Statement[] {
  const statements: Statement[] = [];
  const transactions = new Map<string, Statement[]>();
  for (const [step, { turn, mishap }] of trace.entries()) {
    if (turn.of === '' || isAfterCrash(turn, step)) continue;
    const details = textOf(turn);
    if (turn.kind === 'answer') {
      const label = turn.label.replace(/=$/, '?');
      const request = statements.find(
        (each) => !each.response && each.sender === details.sender && each.turn.label === label,
      );
      if (request) request.response = { step, text: details.text, isLost: mishap !== null };
      // Requests that were sent together may have been executed in any order.
      if (request && isConcurrent && !request.access.ends) request.commitStep = step;
    }
    if (turn.kind !== 'question') continue;
    const column = columnOf(turn);
    const access = { store: turn.of, ...(turn.access ?? UNKNOWN_ACCESS) };
    const statement = { ...details, turn, step, column, fault: mishap, access, commitStep: step };
    const session = `${column} ${turn.of}`;
    if (beginsTransaction(statement)) transactions.set(session, []);
    transactions.get(session)?.push(statement);
    if (access.ends === true) {
      // A statement whose commit is a separate event has no BEGIN.
      const single = turn.label.endsWith('.autocommit?')
        ? statements.filter((each) => each.sender === details.sender)
        : [];
      for (const member of transactions.get(session) ?? single) member.commitStep = step;
      transactions.delete(session);
    }
    statements.push(statement);
  }
  for (const member of [...transactions.values()].flat()) member.commitStep = Infinity;
  return statements;
}

/** Identifies a worker's statement without the times and tokens in its text. */
export const kindOf = ({ turn, access }: Statement): string =>
  [turn.label, ...access.reads, ...access.writes].join().replaceAll(/\d+/g, '');

/** Returns the statements that their column has already sent `count` times with the same response. */
export function findRepeats(statements: readonly Statement[], count: number): Set<Statement> {
  const seen = new Map<string, number>();
  return new Set(
    statements.filter((statement) => {
      const { turn, column, text, response, fault } = statement;
      const request = turn.owner === SETUP_OWNER ? kindOf(statement) : turn.owner + text;
      const key = `${column} ${request} ${response?.text} ${fault} ${response?.isLost}`;
      const earlier = seen.get(key) ?? 0;
      seen.set(key, earlier + 1);
      return earlier >= count;
    }),
  );
}
