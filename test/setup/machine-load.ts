// Replaces `machine-load.ts` during tests, so that the number of clusters does not depend on other tests.

export const MEASURE_EVERY_MS = 10;

/** A campaign runs one cluster at a time, unless its test sets `LINLAB_TEST_LOAD=low`. */
export const newLoadMeter = () => (): string => process.env['LINLAB_TEST_LOAD'] ?? 'high';
