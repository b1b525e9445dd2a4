// Tests undici, both as a package and as the global WebSocket of Node.js.
// @module-tag conformance

import { it } from 'vitest';
import { expectPass } from './stacks.ts';

it('a server with undici passes', () => expectPass('server.mjs', 'undici'));

// Node.js 20 has no global WebSocket. CI also runs this file on the newest version.
if ('WebSocket' in globalThis)
  it('a server with the global WebSocket passes', () => expectPass('server.mjs', 'websocket'));
