// Gives the idle timeouts of HTTP/2 sessions and streams virtual time.

import http2 from 'node:http2';
import net from 'node:net';
import { symbolOf } from '../runtime/bindings.ts';
import { argumentError } from '../runtime/errors.ts';
import { asInternalTimer } from '../runtime/internals.ts';
import { ORIGINAL, patch } from '../runtime/patch.ts';

/** A session or a stream. */
interface Timed extends NodeJS.EventEmitter {
  readonly destroyed: boolean;
  readonly session?: Timed;
  timeout?: number;
  _onTimeout(): void;
}

/** Node.js does not export their classes, so this takes them from a session that never connects. */
function findPrototypes(): object[] {
  const socket = Object.assign(new net.Socket(), {
    connecting: true,
    _handle: { isStreamBase: true },
  });
  const session = http2.connect('http://localhost', { createConnection: () => socket });
  return [session, session.request()].map(
    (client) => Object.getPrototypeOf(Object.getPrototypeOf(client)) as object,
  );
}

/** Node.js restarts the timer in this property at each activity. */
const timerKeyOf = (owner: Timed): symbol => symbolOf(owner, 'timeout');

const timerOf = (owner: Timed): NodeJS.Timeout | undefined =>
  (Reflect.get(owner, timerKeyOf(owner)) as NodeJS.Timeout | null) ?? undefined;

export function replaceIdleTimers(): void {
  for (const prototype of findPrototypes())
    patch(prototype, {
      setTimeout(this: Timed, caller, ms: number, listener?: () => void) {
        if (this.destroyed || !Number.isFinite(ms) || ms < 0) return ORIGINAL;
        if (listener !== undefined && typeof listener !== 'function')
          throw argumentError('callback', 'function', listener);
        this.timeout = ms;
        clearTimeout(timerOf(this));
        const start = (): NodeJS.Timeout =>
          setTimeout(() => this._onTimeout(), Math.min(ms, 2 ** 31 - 1)).unref();
        Reflect.set(this, timerKeyOf(this), ms > 0 ? asInternalTimer(caller, start) : null);
        if (ms > 0 && this.session) timerOf(this.session)?.refresh();
        if (listener !== undefined) this[ms > 0 ? 'once' : 'off']('timeout', listener);
        return this;
      },
    });
}
