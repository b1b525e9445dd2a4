// Loads the test helpers again for each file of a shared process, because some register hooks when
// they load. The compiled sources and the packages stay loaded.

import { statSync } from 'node:fs';
import { vi } from 'vitest';

vi.resetModules();

// Node.js does not resolve the links to packages while its latest `stat` result is a socket or a pipe.
statSync(import.meta.dirname);
