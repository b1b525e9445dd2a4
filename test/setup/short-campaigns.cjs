// Loaded into what the pages start. Their campaigns take seconds, of which compiling for speed took a third: V8 is
// told to put less of other functions into each, as for tests (own-program.ts). NODE_OPTIONS takes no such flag.
'use strict';

if (/\/(linlab|worker-main)\.[jt]s$/.test(process.argv[1] ?? '')) {
  require('node:v8').setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
}
