/** Formats a message for the report of a failure. */

import type { ExecutedStep, PendingEvent } from '../engine/pending-event.ts';
import type { Places } from './callers.ts';
import { eventPlaces } from './callers.ts';
import type { Message } from './host.ts';
import { foldStatement, shorten, toOneLine, wrap } from '../../wire/text.ts';
import { maskSecrets } from '../../secrets/mask.ts';

export interface EventText extends Places {
  readonly text: string;
  /** Remarks, such as a lock wait. */
  readonly notes: readonly string[];
  /** It is equal for a request and its response. */
  readonly sender: unknown;
}

const NOWHERE: Places = { place: null, libraryPlace: null };

/** It applies before a text is shortened or wrapped, which could split a secret. */
type Mask = (text: string) => string;

export const eventMessages = new WeakMap<PendingEvent, Message>();

function messageText({ kind, origin, content, label, describe }: Message, mask: Mask): EventText {
  const [line = '', ...notes] = describe().map((each) => toOneLine(mask(each)));
  const hasFilter =
    content !== undefined && 'collections' in content && !label.startsWith('insert');
  // A response stays whole, because the report picks the fields that matter.
  const isWhole = kind !== 'question' || hasFilter;
  const text = isWhole ? line : content && 'sql' in content ? foldStatement(line) : shorten(line);
  return { text, notes, ...((kind === 'question' && origin.places) || NOWHERE), sender: origin };
}

/** Describes a message of a service or of a `slow` dependency. */
export function textOf(turn: PendingEvent): EventText {
  const known = eventMessages.get(turn);
  const places = eventPlaces.get(turn) ?? NOWHERE;
  if (known !== undefined)
    return { ...messageText(known, maskSecrets), ...(known.origin.places ?? places) };
  const text = toOneLine(maskSecrets(turn.tell())).replace(/^.*? (?=⇒ )/, '');
  return { text, notes: [], ...places, sender: turn.owner };
}

/** Gives requests the source lines that the same statements had in a traced run, where those are unambiguous. */
export function copyPlaces(
  traced: readonly ExecutedStep[],
  untraced: readonly ExecutedStep[],
): void {
  for (const { turn } of untraced) {
    const alike = traced.filter((step) => step.turn.label === turn.label);
    const common = (key: keyof Places): string | null => {
      const [first = null, other] = new Set(alike.map((step) => textOf(step.turn)[key]));
      return other === undefined ? first : null;
    };
    eventPlaces.set(turn, { place: common('place'), libraryPlace: common('libraryPlace') });
  }
}

/** Returns `turn.tell()` without secrets. The search uses the real text. */
export function describeTurn(turn: PendingEvent): string {
  const message = eventMessages.get(turn);
  return message === undefined ? maskSecrets(turn.tell()) : describeMessage(message, maskSecrets);
}

export function describeMessage(message: Message, mask: Mask = String): string {
  const { text, notes, place } = messageText(message, mask);
  const remarks = [...notes.map((note) => wrap(note)), ...(place === null ? [] : [`at ${place}`])];
  const body = wrap(message.kind === 'question' ? text : shorten(text));
  return [body, ...remarks.map((remark) => `  (${remark})`)].join('\n');
}
