/**
 * Models a register with an atomic swap (get-and-set), to detect values that are lost or swapped
 * out twice.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { classifySwapRegister } from '../explain/classify/swap-register.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { swapRegisterMonitor } from '../monitors/swap-register.ts';
import type { RegisterValue, SwapRegisterInput } from './register-operations.ts';

export type { SwapRegisterInput } from './register-operations.ts';

/**
 * The type of the model that `swapRegister` creates. Each output is the register's value before the
 * operation.
 */
export type SwapRegisterModel = Model<RegisterValue, SwapRegisterInput, RegisterValue>;

/**
 * Creates a model of a register that starts with the value `initial` and whose `swap` returns the
 * previous value.
 */
export function swapRegister(options: { readonly initial: RegisterValue }): SwapRegisterModel {
  assertKnownOptions('swapRegister', options, ['initial']);
  return withMonitor<RegisterValue, SwapRegisterInput, RegisterValue>(
    {
      name: 'swap-register',
      init: () => options.initial,
      step(state, input, output) {
        if (output !== UNKNOWN && output !== state) return ILLEGAL;
        return input.kind === 'swap' ? input.value : state;
      },
      isReadOnly: (input) => input.kind === 'read',
      observes: (state, input, output) =>
        output === UNKNOWN ? input.kind === 'read' : output === state,
      enables: (input, _output, _other, otherOutput) =>
        input.kind === 'swap' && input.value === otherOutput,
      excludes: (input, _output, _other, otherOutput) =>
        input.kind === 'swap' && input.value !== otherOutput,
      classify: classifySwapRegister,
      describeOperation(input, output) {
        const result = output === UNKNOWN ? '?' : String(output);
        return `${input.kind === 'swap' ? `swap ${String(input.value)}` : 'read'} -> ${result}`;
      },
    },
    swapRegisterMonitor(options.initial),
  );
}
