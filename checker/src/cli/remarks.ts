/** Formats the remarks of a check, which the terminal and the page show alike. */

import type { InvariantCheck, Note } from '../internal/formats.ts';
import { describeEvidence } from '../internal/index.ts';
import type { Evidence } from '../internal/index.ts';
import { formatInteger } from './io.ts';

export interface Remarks {
  readonly notes: readonly Note[];
  readonly evidence: Evidence | null;
  readonly checks?: readonly InvariantCheck[];
}

export function formatCount(count: number, text: string): string {
  return `${formatInteger(count)} ${count === 1 ? text.replace(/(\w{3})s(?=[ ,]|$)/, '$1') : text}`;
}

/**
 * Formats a parser note with its number of occurrences. A note that starts with `hint:` or
 * `assumption:` is printed without a number.
 */
export function formatNote({ count, text }: Note): string {
  return /^(hint|assumption):/.test(text) ? text : formatCount(count, text);
}

/** Returns one line for each note, for the evidence and for each invariant. Notes are indented. */
export function formatRemarks({ notes, evidence, checks = [] }: Remarks): string[] {
  return [
    ...notes.map((note) => `  ${formatNote(note)}`),
    ...(evidence ? [`evidence: ${describeEvidence(evidence)}`] : []),
    ...checks.map(
      ({ holds, description, reads }) =>
        `${holds ? 'holds' : 'fails'}: ${description} (${formatCount(reads, 'reads')})`,
    ),
  ];
}
