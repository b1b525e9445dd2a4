import { expect, it } from 'vitest';
import { quoteError } from '../../../src/systems/shared/crash-origin.ts';

it('quotes an indented error in a log, and not the banner before it', () => {
  const output = '==> Starting\n    12:00 [ERROR] the ID is empty\n    12:00 [INFO] exiting\n';
  expect(quoteError(output)).toBe('12:00 [ERROR] the ID is empty');
});
