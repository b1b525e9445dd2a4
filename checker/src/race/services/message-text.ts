/** Formats a message for the diagram of a failure. */

import type { Message } from './host.ts';
import { wrap } from './text.ts';

export function describeMessage(
  { kind, origin, describe }: Message,
  redact: (text: string) => string,
): string {
  const [text = '', ...notes] = describe().map((line) => wrap(redact(line)));
  const remarks =
    kind === 'question' && origin.place !== null ? [...notes, `at ${origin.place}`] : notes;
  return [text, ...remarks.map((remark) => `  (${remark})`)].join('\n');
}
