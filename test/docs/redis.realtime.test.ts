import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('redis');
