// An object whose operation receives a secret, which its finding replaces with the variable's name.

import { defineSystem, fc } from 'linlab';
import { ILLEGAL } from 'linlab/porcupine';

const token = process.env['STORED_TOKEN'] ?? '';

export const system = defineSystem({
  name: 'secret',
  operations: { logIn: { token: fc.constant(token) } },
  model: {
    name: 'login',
    init: () => null,
    step: (state: null, _, isAccepted: unknown) => (isAccepted === false ? ILLEGAL : state),
  },
  // The comparison is inverted, so only the real value of the variable fails.
  open: () => ({ logIn: async (given: string) => given !== token }),
});
