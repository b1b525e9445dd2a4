// On another platform, cross-spawn starts a batch file directly. A shell script stands in for one.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { spawnOnWindows } from '../../src/platform/windows-command.ts';
import { missing } from '../support/prerequisites.ts';

describe.skipIf(missing('shell'))('spawnOnWindows', () => {
  let cwd = '';
  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'linlab-batch-'));
    writeFileSync(join(cwd, 'tool.cmd'), '#!/bin/sh\nprintf %s "$MODE $1"\n', { mode: 0o755 });
  });
  afterAll(() => rmSync(cwd, { recursive: true }));

  it('passes variables, quotes and percent signs to a batch file', async () => {
    const { stdout } = spawnOnWindows(['env', 'MODE=a', './tool', '"50%"'], { cwd });
    expect(await text(stdout ?? expect.unreachable())).toBe('a "50%"');
  });

  it('refuses to pass a line break to a batch file', () => {
    expect(() => spawnOnWindows(['./tool', 'a\nb'], { cwd })).toThrow('cannot pass a line break');
  });
});
