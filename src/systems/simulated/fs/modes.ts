// Sets the mode of the simulated `fs` binding for the duration of one call.

/** With `check`, the binding throws `CHECKED` instead of acting. With `instant`, a promise takes no time. */
export let mode: 'normal' | 'check' | 'instant' = 'normal';
export const CHECKED = new Error('the arguments are valid');

export function inMode(wanted: typeof mode, action: () => unknown): unknown {
  mode = wanted;
  try {
    return action();
  } catch (error) {
    if (error !== CHECKED) throw error;
    return undefined;
  } finally {
    mode = 'normal';
  }
}

/** Lets a synchronous function of `node:fs` check its arguments, without making the call. */
export const checkOnly = (call: () => unknown): void => void inMode('check', call);
