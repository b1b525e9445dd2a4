// Describes `kvpaxos:deployed` without loading the support for servers, which would slow every command.

export const DEPLOYED = {
  name: 'kvpaxos:deployed',
  description: 'the server and client that users deploy, with their sockets and files',
  hosts: ['sim', 'live'],
  expected: 'linearizable',
} as const;
