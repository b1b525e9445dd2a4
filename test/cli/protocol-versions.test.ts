// Tests that files saved under older protocol versions still load and replay. Trace hashes are not
// comparable across versions, so linlab skips that comparison and prints a notice.

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseReplay } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

describe.each([3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])(
  'files saved under protocol version %i',
  (version) => {
    function copyFixture(name: string): string {
      const file = new URL(`fixtures/protocol-${String(version)}/${name}`, import.meta.url);
      copyFileSync(file, join(cli.folder, name));
      return name;
    }

    it('replay matches the recorded result without comparing trace hashes', async () => {
      const argv = ['replay', copyFixture('stale-read.json'), '--host', 'sim', '--expected'];
      const result = await cli.run(...argv);
      expect(result.code).toBe(0);
      expect(result.stdout).toContain('matches the recorded result');
      expect(result.stdout).toContain(
        `trace hash not compared: the file was recorded with protocol version ${String(version)}`,
      );
      expect(result.stdout).not.toContain('recorded trace hash');
      const output = parseReplay((await cli.run(...argv, '--json')).stdout, 'stdout');
      expect(output).toMatchObject({ matchesExpected: true, hashCompared: false });
    });

    it('the report of a run record includes the replica states', { tags: 'slow' }, async () => {
      const result = await cli.run(
        'report',
        copyFixture('stale-read.run.json'),
        '--out',
        'old.html',
      );
      expect([result.code, result.stderr]).toEqual([0, '']);
      expect(cli.read('old.html')).not.toContain('executes the scenario differently');
    });

    it(
      'the report omits the replica states when the current code produces a different history',
      { tags: 'slow' },
      async () => {
        const record = JSON.parse(cli.read(copyFixture('stale-read.run.json'))) as {
          history: object[];
        };
        record.history.pop();
        cli.write('other.run.json', JSON.stringify(record));
        const result = await cli.run('report', 'other.run.json', '--out', 'other.html');
        expect(result.code).toBe(0);
        expect(cli.read('other.html')).toContain('executes the scenario differently');
      },
    );
  },
);
