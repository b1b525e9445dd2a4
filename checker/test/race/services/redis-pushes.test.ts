import { describe, expect, it } from 'vitest';
import { Link } from '../../../src/wire/link.ts';
import { encodeCommand } from '../../../src/wire/redis-commands.ts';
import { redis } from '../../../src/wire/redis.ts';

/** A command, the pushes that arrive while it waits, and its response. */
type Exchange = readonly [command: string, ...frames: string[]];

/** Encodes words as an aggregate with the given header. Digits become integers. */
const frame = (header: string, text: string): string =>
  `${header}\r\n${text
    .split(' ')
    .map((word) => (/^\d$/.test(word) ? `:${word}\r\n` : `$${word.length}\r\n${word}\r\n`))
    .join('')}`;
const list = (text: string): string => frame(`*${text.split(' ').length}`, text);
const push = (text: string): string => frame(`>${text.split(' ').length}`, text);

const CONVERSATIONS: Record<string, readonly Exchange[]> = {
  'a map while keys are tracked': [
    ['client tracking on', '+OK\r\n'],
    ['hgetall h', push('invalidate k'), frame('%1', 'message hello')],
  ],
  'a RESP2 list while keys are tracked for another connection': [
    ['client tracking on redirect 7', '+OK\r\n'],
    ['lrange l 0 -1', list('message a b')],
  ],
  'lists of a RESP3 subscriber': [
    ['subscribe a b', push('subscribe a 1')],
    ['lrange l 0 -1', push('subscribe b 2'), push('message a x'), list('subscribe a 1')],
    ['lrange l 0 -1', list('message a x')],
  ],
  'a RESP2 list after the last subscription has ended': [
    ['subscribe a', list('subscribe a 1')],
    ['unsubscribe a b', list('message a x'), list('unsubscribe a 0')],
    ['lrange l 0 -1', list('unsubscribe b 0'), list('message a x')],
  ],
  'a RESP2 list after RESET': [
    ['psubscribe a*', list('psubscribe a* 1')],
    ['reset', list('pmessage a* a x'), '+RESET\r\n'],
    ['smembers s', list('pmessage a* a x')],
  ],
  'a RESP2 subscriber that keeps a shard channel': [
    ['ssubscribe s', list('ssubscribe s 1')],
    ['unsubscribe', list('unsubscribe a 0')],
    ['get k', list('smessage s x'), '-ERR not allowed\r\n'],
  ],
  'consecutive subscriptions': [
    ['subscribe a b', list('subscribe a 1')],
    ['subscribe c', list('subscribe b 2'), list('subscribe c 3')],
  ],
  'a RESP2 connection that has subscribed before the race': [
    ['client info', list('message a x'), '-ERR not allowed\r\n'],
    ['get k', list('message a y'), '-ERR not allowed\r\n'],
  ],
};

describe('the Redis codec', () => {
  it.each(Object.entries(CONVERSATIONS))('tells pushes from responses for %s', async (_, all) => {
    const pushes: string[] = [];
    const codec = redis.createCodec(new URL('redis://localhost'));
    const link = new Link(
      codec,
      () => {},
      ({ bytes }) => pushes.push(String(bytes)),
    );
    for (const [command, ...frames] of all) {
      const response = link.query(encodeCommand(...command.split(' ')));
      link.receive(Buffer.from(frames.join('')));
      expect(pushes.splice(0)).toEqual(frames.slice(0, -1));
      expect(String((await response).bytes)).toBe(frames.at(-1));
    }
  });
});
