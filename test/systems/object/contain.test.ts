// @module-tag slow
// @module-tag conformance

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { exit } from 'node:process';
import { expect, it, onTestFinished } from 'vitest';
import { testSystem } from 'linlab';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { objectSystem } from '../../cli/fixtures/fatal-system.ts';

it.each([
  ['process.exit(0)', () => process.exit(0)],
  ['process.exit(3)', () => exit(3)],
  ['process.abort()', () => process.abort()],
])(
  'testSystem rejects with the case and saves a report if a callback catches its %s',
  async (call, end) => {
    const { folder: out, clear } = createCliHarness();
    onTestFinished(clear);
    const system = objectSystem(() => {
      try {
        end();
      } catch {
        // The test must fail even so.
      }
    });
    await expect(testSystem(system, { out, seed: 1, allowInconclusive: true })).rejects.toThrow(
      `in case 0, the code under test called ${call}`,
    );
    expect(existsSync(join(out, 'report.html'))).toBe(true);
  },
);
