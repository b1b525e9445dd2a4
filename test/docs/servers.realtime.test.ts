import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('servers');
