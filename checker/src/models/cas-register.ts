/**
 * Models a register with compare-and-set, the standard workload in Jepsen's tests of consensus
 * systems.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { classifyRegister } from '../explain/classify/register.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { registerMonitor } from '../monitors/register.ts';
import type { CasRegisterInput, CasRegisterOutput, RegisterValue } from './register-operations.ts';

export type { CasRegisterInput, CasRegisterOutput } from './register-operations.ts';

/** The type of the model that `casRegister` creates. */
export type CasRegisterModel = Model<RegisterValue, CasRegisterInput, CasRegisterOutput>;

/** Creates a model of a compare-and-set register that starts with the value `initial`. */
export function casRegister(options: { readonly initial: RegisterValue }): CasRegisterModel {
  assertKnownOptions('casRegister', options, ['initial']);
  return withMonitor<RegisterValue, CasRegisterInput, CasRegisterOutput>(
    {
      name: 'cas-register',
      init: () => options.initial,
      step(state, input, output) {
        switch (input.kind) {
          case 'read':
            return output === UNKNOWN || output === state ? state : ILLEGAL;
          case 'write':
            return input.value;
          case 'cas': {
            const succeeds = state === input.from;
            if (output !== UNKNOWN && output !== succeeds) return ILLEGAL;
            return succeeds ? input.to : state;
          }
        }
      },
      isReadOnly: (input, output) =>
        input.kind === 'read' || (input.kind === 'cas' && output === false),
      observes(state, input, output) {
        if (input.kind === 'read') return output === UNKNOWN || output === state;
        return input.kind === 'cas' && (output === false || input.from === state);
      },
      enables(input, output, other, otherOutput) {
        if (input.kind === 'read' || (input.kind === 'cas' && output === false)) return false;
        const newValue = input.kind === 'write' ? input.value : input.to;
        if (other.kind === 'read') return newValue === otherOutput;
        return other.kind === 'cas' && (newValue === other.from) === otherOutput;
      },
      excludes: (input, output, other, otherOutput) =>
        input.kind === 'cas' &&
        output === true &&
        other.kind === 'cas' &&
        otherOutput === true &&
        input.to !== other.from,
      classify: classifyRegister,
      describeOperation(input, output) {
        const result = output === UNKNOWN ? '?' : String(output);
        switch (input.kind) {
          case 'read':
            return `read -> ${result}`;
          case 'write':
            return `write ${String(input.value)}`;
          case 'cas':
            return `cas ${String(input.from)} ${String(input.to)} -> ${result}`;
        }
      },
    },
    registerMonitor(options.initial),
  );
}

/** A model of a compare-and-set register whose initial value is null. */
export const casRegisterModel: CasRegisterModel = casRegister({ initial: null });
