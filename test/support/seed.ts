const text = process.env['TEST_SEED'] || '1';

if (!/^[1-9]\d{0,8}$/.test(text)) {
  throw new Error(`TEST_SEED must be from 1 to 999999999, but is "${text}".`);
}

/**
 * The default seed of campaigns, `race` and fast-check in tests. The gate always uses 1, and
 * `.ci/run search` draws a new one.
 */
export const SEED = Number(text);
