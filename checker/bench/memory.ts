/**
 * Measures the memory and time of one check without warm-up, in a new process for each size.
 * Usage: npm run bench -- memory
 */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { checkOperations, models } from '../src/index.ts';
import type { Model } from '../src/index.ts';
import { generate } from '../test/generate/generate.ts';
import type { ClassName } from '../test/generate/generate.ts';

const SIZES: readonly (readonly [ClassName, number, number])[] = [
  ['register-unique', 100_000, 50],
  ['kv-100-keys', 1_000_000, 20],
  ['queue', 1_000_000, 16],
  ['stack', 1_000_000, 16],
];

type ChildArguments = readonly [ClassName, string, string, 'linearizable' | 'violation'];

function measure([kind, operations, clients, verdict]: ChildArguments): void {
  const size = { operations: Number(operations), clients: Number(clients), verdict };
  const history = generate(kind, size);
  globalThis.gc?.();
  const before = process.memoryUsage().rss;
  const start = performance.now();
  const model = models[history.model] as Model<unknown, unknown, unknown>;
  const result = checkOperations(model, history.operations);
  const ms = performance.now() - start;
  const peak = process.resourceUsage().maxRSS * 1024;
  const columns = [
    kind.padEnd(16),
    operations.padStart(8),
    result.verdict.padStart(13),
    `${ms.toFixed(0)} ms`.padStart(8),
    `${megabytes(before)} MB before, ${megabytes(peak)} MB peak`,
  ];
  console.log(columns.join('  '));
}

function megabytes(bytes: number): string {
  return (bytes / 2 ** 20).toFixed(0);
}

const childArguments = process.argv.slice(2);
if (childArguments.length > 0) measure(childArguments as unknown as ChildArguments);
else {
  for (const [kind, operations, clients] of SIZES) {
    for (const verdict of ['linearizable', 'violation']) {
      const args = [kind, String(operations), String(clients), verdict];
      const script = fileURLToPath(import.meta.url);
      execFileSync(process.execPath, ['--expose-gc', script, ...args], { stdio: 'inherit' });
    }
  }
}
