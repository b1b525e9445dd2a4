// Checks that the README's sample diagram is up to date. Regenerate it with
// `npm run tool -- sample`.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { createCliHarness } from '../cli/cli-harness.ts';

const scenario = fileURLToPath(
  new URL('../../scenarios/mutants/local-reads.json', import.meta.url),
);
const sampleSvg = new URL('../../reports/sample/story.svg', import.meta.url);

it('the sample diagram in the README equals the output of report --svg', async () => {
  const cli = createCliHarness();
  const directory = mkdtempSync(join(tmpdir(), 'sample-'));
  try {
    const outputPath = join(directory, 'story.svg');
    expect((await cli.run('report', scenario, '--svg', outputPath)).code).toBe(0);
    expect(readFileSync(outputPath, 'utf8')).toBe(readFileSync(sampleSvg, 'utf8'));
  } finally {
    rmSync(directory, { recursive: true });
    cli.clear();
  }
});
