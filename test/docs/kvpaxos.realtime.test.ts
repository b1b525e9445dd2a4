import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('kvpaxos');
