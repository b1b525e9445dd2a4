import { testDocumentedCommands } from './commands.ts';

testDocumentedCommands('etcd');
