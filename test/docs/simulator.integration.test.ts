// @module-tag search

import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('simulator');
