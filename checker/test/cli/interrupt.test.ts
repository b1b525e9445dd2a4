/** Tests an interrupt of a check that runs on the main thread. */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { startCheckWorker } from '../../src/cli/check-worker.ts';
import type { Io } from '../../src/cli/io.ts';
import { createStatusLine } from '../../src/cli/io.ts';
import { openContent } from '../../src/text/content.ts';

it('keeps the verdict of a small file, and reports an interrupt during its explanation', async () => {
  const name = fileURLToPath(new URL('../../examples/stale-read.edn', import.meta.url));
  const [listeners, stdout] = [new Set<() => void>(), { write: () => true }];
  const io: Io = {
    stdout,
    stderr: stdout,
    readStdin: () => [],
    env: {},
    onInterrupt(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const worker = startCheckWorker(io, createStatusLine(io));
  const outcome = await worker.check(
    {
      name,
      readOptions: {},
      limits: {},
      shouldExplain: true,
      isEventual: false,
      wantsPage: false,
    },
    { name, files: [{ name, content: await openContent(name) }] },
    () => listeners.forEach((listener) => setImmediate(listener)),
  );
  await worker.terminate();
  expect(outcome).toMatchObject({
    isInterrupted: true,
    report: { output: { verdict: 'violation' } },
  });
  expect(listeners.size).toBe(0);
});
