import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('tutorial');
