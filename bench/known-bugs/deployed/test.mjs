// Tests kvpaxos as an ordinary server. In the scoreboard's builds, `MUTANT` selects its rules.

import { deployedStore, testSystem } from 'linlab';

await testSystem(deployedStore());
