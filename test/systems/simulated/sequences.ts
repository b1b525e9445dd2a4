// Generates the call sequences that the programs in fixtures/sequences run.

import fc from 'fast-check';
import { defineSystem } from '../../../src/index.ts';

export const interpreter = defineSystem({
  name: 'sequences',
  model: { name: 'anything', init: () => null, step: () => null },
  operations: { run: { body: fc.constant('') } },
  node: {
    entry: new URL('fixtures/sequences/node.mjs', import.meta.url),
    args: ({ port, dir }) => [port, dir],
  },
  timeoutMs: 60_000,
  perform: async ({ url, signal }, { body }) =>
    (await fetch(url, { method: 'POST', body, signal })).json(),
  reset: () => undefined,
});

type Any = fc.Arbitrary<unknown>;

const of = (...values: unknown[]): Any => fc.constantFrom(...values);
const words = (text: string): Any => of(...text.split(' '));
const call = (names: string, ...args: Any[]): Any => fc.tuple(words(names), ...args);
const some = (fields: Record<string, Any>): Any => fc.record(fields, { requiredKeys: [] });
const list = (item: Any, maxLength: number): Any =>
  fc.array(item, { minLength: 1, maxLength, size: 'max' });

const plainPath = words('@a @b @d @d/a @d/e @l @l/a');
const path = fc.oneof(plainPath, plainPath, words('@a/ @b/ @d/ @l/ @a/b @b/c @d/./a @l/../a'));
const file = words('#0 #1 #2');
const flag = words('r r+ w wx w+ a ax a+ bad');
const bytes = of({ bytes: 'xyz' }, { bytes: '0123456789' });
const position = of(null, 0, 2, 12);
// The owner keeps every permission, so the outcomes do not depend on who runs the test.
const mode = of(0o700, 0o777, '750');

const fileCall = fc.oneof(
  call('open', path, flag, mode),
  call(
    'writeFile appendFile',
    fc.oneof(path, file),
    fc.oneof(bytes, of('', 'text', 5)),
    some({ flag, mode }),
  ),
  call('readFile readlink', path, of(null, 'utf8', 'hex')),
  call('realpath', plainPath),
  call('stat lstat', path, some({ bigint: fc.boolean() })),
  call('readdir', path, some({ withFileTypes: fc.boolean() })),
  call('unlink rmdir opendir', path),
  call('mkdir', path, some({ mode })),
  call('mkdir', words('@a @d @c/d/e'), of({ recursive: true })),
  call('rm', words('@a @b @d @d/a'), some({ recursive: fc.boolean(), force: fc.boolean() })),
  // Versions of Linux report different errors if a rename to a directory has several faults.
  call('rename', path, plainPath),
  call('link', path, path),
  call('copyFile', words('@a @b'), path, of(0, 1)),
  call('symlink', words('a b d'), path),
  call('truncate', path, of(0, 3, 20)),
  call('access', path, of(0, 1, 6)),
  call('chmod', path, mode),
  call('umask', of(0, 0o027, '077')),
  call('read write', file, bytes, of(0, 1), of(0, 2, 5), position),
  call('write', file, words('ab cdef'), position, words('utf8 hex')),
  call('ftruncate', file, of(0, 3, 20)),
  call('fstat fsync fdatasync readFile', file),
);

const socketCall = fc.oneof(
  { weight: 2, arbitrary: call('write', words('6162 63 '), words('utf8 hex')) },
  call('pause resume cork uncork'),
  call('end destroy destroySoon resetAndDestroy'),
);

const ordinaryOptions = some({
  method: words('GET HEAD POST put DELETE PATCH OPTIONS'),
  redirect: words('follow follow manual error'),
  headers: some({ authorization: of('a'), 'Content-Type': of('a/b'), Accept: of('c/d') }),
});

const rareOptions = of(
  { cache: 'no-store', headers: { Zone: 'a', Age: '1' } },
  { integrity: 'sha256-AAAA' },
  { mode: 'same-origin' },
  { method: 'TRACE' },
  { headers: { 'if-match': 'a' } },
  { headers: { upgrade: 'a' } },
);

const request = (init: Any, body: Any): Any =>
  fc.record({
    init,
    body,
    asRequest: fc.boolean(),
    reply: fc.record({
      status: of(200, 200, 204, 304, 500, 799, 0),
      codings: fc.array(words('gzip deflate br'), { maxLength: 2 }),
      redirect: of(null, null, null, 301, 302, 303, 307, 308),
      target: of(0, 1, null),
    }),
    uses: list(words('text json buffer clone stream lock mutate'), 3),
  });

const TOPOLOGIES = [
  'Pair Pair',
  'Pull Push',
  'Pull Push Push',
  'Pull Push Push Push',
  'Dealer Dealer Dealer Dealer',
  'Reply Request Request',
  'Subscriber Publisher Publisher',
  'Reply Request',
  'Reply Dealer',
  'Router Request',
  'Router Dealer',
  'Router Dealer Dealer',
  'Router Router',
  'Dealer Dealer',
  'Dealer Reply',
  'Publisher Subscriber Subscriber',
  'XPublisher Subscriber Subscriber',
  'XPublisher XSubscriber',
];

const socketOptions = fc.record({
  routingId: words('a b'),
  sendHighWaterMark: of(1, 2, 1000),
  receiveHighWaterMark: of(1, 2, 0),
  verbosity: of(null, 'allSubs'),
  ...Object.fromEntries(
    ['mandatory', 'handover', 'relaxed', 'correlate', 'noDrop'].map((name) => [name, fc.boolean()]),
  ),
});

const zeromqCall = fc.oneof(
  { weight: 2, arbitrary: call('send', list(words('a b ab '), 3)) },
  { weight: 2, arbitrary: call('receive receive echo') },
  call('subscribe subscribe unsubscribe', words('a ab ')),
);

export const SEQUENCES: Readonly<Record<string, Any>> = {
  fs: list(fc.tuple(words('sync callback promise'), fileCall), 25),
  net: fc.record({
    options: fc.record({ allowHalfOpen: fc.boolean(), pauseOnConnect: fc.boolean() }),
    steps: list(fc.tuple(of(0, 1), socketCall), 10),
  }),
  fetch: list(request(ordinaryOptions, words('none none empty text form')), 3),
  'fetch with rare options': list(
    request(fc.oneof(rareOptions, of({ method: 'POST' })), words('none text stream')),
    1,
  ),
  zeromq: fc.record({
    sockets: fc.oneof(
      ...TOPOLOGIES.map((types) =>
        fc.tuple(...types.split(' ').map((type) => call(type, socketOptions))),
      ),
    ),
    steps: list(fc.tuple(fc.nat(5), zeromqCall), 40),
  }),
};

/** A restart of the binding socket lets its peers reconnect in any order, so it has only one. */
const RESTARTING_TOPOLOGIES = [
  'Router Dealer',
  'Router Dealer Dealer',
  'Router Dealer Dealer',
  'Router Router',
  'Dealer Router',
  'Dealer Dealer',
  'Reply Request',
  'Pull Push Push',
  'Push Pull',
  'Pair Pair Pair',
  'Publisher Subscriber',
  'Subscriber Publisher',
];

const peerOptions = fc.record({
  routingId: words('a a b'),
  sendHighWaterMark: of(1, 3, 1000),
  ...Object.fromEntries(['mandatory', 'handover', 'immediate'].map((name) => [name, fc.boolean()])),
});

/** The input of fixtures/sequences/peers.mjs. */
export const PEER_SEQUENCE: Any = fc.oneof(
  ...RESTARTING_TOPOLOGIES.map((text) => {
    const types = text.split(' ');
    const names = `send send send receive receive receive readable writable${/Sub/.test(text) ? ' subscribe' : ''}`;
    const step = fc.oneof(
      { weight: 4, arbitrary: fc.tuple(fc.nat(5), words(names)) },
      fc.tuple(types.length > 2 ? of(1, 2) : of(0, 1), of('restart')),
    );
    return fc.record({
      sockets: fc.tuple(...types.map((type) => call(type, peerOptions))),
      steps: fc.array(step, { minLength: 40, maxLength: 40 }),
    });
  }),
);
