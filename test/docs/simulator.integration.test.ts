import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('simulator');
