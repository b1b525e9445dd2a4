/** Models a register: a single value that is read and written atomically. */

import { assertKnownOptions } from '../base/option-names.ts';
import { classifyRegister } from '../explain/classify/register.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { registerMonitor } from '../monitors/register.ts';
import type { RegisterInput, RegisterOutput, RegisterValue } from './register-operations.ts';

export type { RegisterInput, RegisterOutput, RegisterValue } from './register-operations.ts';

/** The type of the model that `register` creates. */
export type RegisterModel = Model<RegisterValue, RegisterInput, RegisterOutput>;

/** Creates a model of a read-write register that starts with the value `initial`. */
export function register(options: { readonly initial: RegisterValue }): RegisterModel {
  assertKnownOptions('register', options, ['initial']);
  return withMonitor<RegisterValue, RegisterInput, RegisterOutput>(
    {
      name: 'register',
      init: () => options.initial,
      step(state, input, output) {
        switch (input.kind) {
          case 'read':
            return output === UNKNOWN || output === state ? state : ILLEGAL;
          case 'write':
            return input.value;
        }
      },
      isReadOnly: (input) => input.kind === 'read',
      observes: (state, input, output) => input.kind === 'read' && output === state,
      enables: (input, _output, other, otherOutput) =>
        input.kind === 'write' && other.kind === 'read' && input.value === otherOutput,
      classify: classifyRegister,
      describeOperation(input, output) {
        if (input.kind === 'write') return `write ${String(input.value)}`;
        return `read -> ${output === UNKNOWN ? '?' : String(output)}`;
      },
    },
    registerMonitor(options.initial),
  );
}

/** A model of a read-write register whose initial value is null. */
export const registerModel: RegisterModel = register({ initial: null });
