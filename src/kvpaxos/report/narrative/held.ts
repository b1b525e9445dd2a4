// Describes the delivery of messages that a fault has held.

import type { Message } from '../../protocol/message.ts';
import type { SentFrame } from '../../testing/type-extensions.ts';

interface HeldFrame {
  readonly frame: SentFrame;
  readonly kind: Message['kind'];
  readonly from: string;
  readonly sentMs: number;
}

export class HeldMessageNarrator {
  readonly #held = new Map<number | null, HeldFrame>();

  recordSend(sent: HeldFrame): void {
    if (sent.frame.isHeld === true) this.#held.set(sent.frame.frame, sent);
  }

  /** Describes the release of this frame, together with all others that arrive with it. */
  narrateDelivery(frame: number | null, atMs: number): string | null {
    const first = this.#held.get(frame);
    if (first === undefined) return null;
    const { to } = first.frame;
    const released = [...this.#held.values()].filter(
      (each) => each.frame.to === to && (each.frame.arrivals.at(-1) ?? 0) <= atMs,
    );
    if (!released.includes(first)) return null;
    for (const each of released) this.#held.delete(each.frame.frame);
    const others = released.length > 1 ? `, and ${String(released.length - 1)} more` : '';
    return `${to} receives the held ${first.kind} that ${first.from} sent at ${String(first.sentMs)} ms${others}`;
  }
}
