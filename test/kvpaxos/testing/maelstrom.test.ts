// Tests how the kvpaxos Maelstrom node handles invalid input, such as text typed into a terminal.

import { expect, it } from 'vitest';
import { MaelstromNode } from '../../../src/kvpaxos/runtime/maelstrom/node.ts';

it.each(['help', '[1]', 'null', '{"src":"c1","dest":"n0","body":{}}'])(
  'a Maelstrom node reports a fatal error for the invalid input line %s',
  (line) => {
    const fatalErrors: string[] = [];
    const node = new MaelstromNode({
      dir: null,
      writeLine: () => undefined,
      onFatalError: (reason) => fatalErrors.push(reason),
    });
    node.handleLine(line);
    expect(fatalErrors).toEqual([`received a line that is not a Maelstrom message: ${line}`]);
  },
);
