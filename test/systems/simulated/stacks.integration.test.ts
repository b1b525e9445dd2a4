// Runs a short campaign on each of the packages that Node.js servers commonly use.

import { expect, it } from 'vitest';
import { expectPass } from './stacks.ts';
import { sampleOf } from '../../support/runs.ts';

it.each(sampleOf(['got', 'opentelemetry', 'pino', 'webcrypto', 'unused-imports']))(
  'a server with %s passes',
  { tags: 'sampled' },
  async (stack) => void (await expectPass('server.mjs', stack)),
);

// PGlite initializes a whole database in every run.
it('a server with pglite passes', { tags: 'search' }, () => expectPass('server.mjs', 'pglite'));

it('a package falls back from its addon, and the pass says so', async () => {
  const evidence = await expectPass('server.mjs', 'msgpackr');
  expect(evidence?.reach?.unobserved).toEqual([
    expect.stringMatching(/native addon .*msgpackr-extract/),
  ]);
});

it.each(['sim', 'live'] as const)(
  'NestJS passes on %s',
  { tags: 'search' },
  async (host) => void (await expectPass('nest/main.ts', 'nest', host)),
);
