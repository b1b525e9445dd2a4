import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('lab');
