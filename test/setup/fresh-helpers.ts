// Loads the test helpers again for each file of a shared process, because some register hooks when
// they load. The compiled sources and the packages stay loaded.

import { vi } from 'vitest';

vi.resetModules();
