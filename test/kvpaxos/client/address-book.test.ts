// Tests which addresses a client tries while the replicas' lists disagree. An address is a letter.

import { expect, test } from 'vitest';
import { AddressBook } from '../../../src/kvpaxos/client/address-book.ts';

const listOf = (letters: string) => letters.split('').map((client, id) => ({ id, client }));

function connectedBook() {
  const timers = new Set<number>();
  const book = new AddressBook(
    { connect: () => undefined, setTimer: (id) => timers.add(id) },
    listOf('abc'),
    1,
  );
  const hello = (replica: number, letters: string, via = replica): void =>
    book.onHello(via, { replica, replicas: listOf(letters) });
  for (const replica of [0, 1, 2]) hello(replica, 'abc');
  const tick = (): string => {
    for (const id of [...timers]) if (timers.delete(id)) book.onTimer(id);
    return book.replicas.map(({ client }) => client).join('');
  };
  return { book, hello, tick };
}

test('an address is kept while it works, and then all listed addresses are tried in turn', () => {
  const { book, hello, tick } = connectedBook();
  hello(1, 'xbc');
  hello(2, 'ybcd');
  expect(tick()).toBe('abcd');
  book.onDisconnected(0);
  expect([tick(), tick(), tick(), tick()]).toEqual(['xbcd', 'ybcd', 'abcd', 'xbcd']);
});

test('an address at which another replica answers is replaced', () => {
  const { book, hello, tick } = connectedBook();
  for (const replica of [0, 1]) book.onDisconnected(replica);
  hello(1, 'bac', 0);
  expect(tick()).toBe('bac');
});

test('the list of a stopped replica does not lead back to an old address', () => {
  const { book, hello, tick } = connectedBook();
  for (const replica of [0, 2]) book.onDisconnected(replica);
  hello(1, 'xbc');
  tick();
  hello(0, 'xbc');
  book.onDisconnected(0);
  expect(tick()).toBe('xbc');
});
