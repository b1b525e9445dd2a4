/**
 * Measures the CPU time of `checkTransactions` on register histories that reveal less and less of their order.
 *
 * Usage: npm run bench -- registers [TRANSACTIONS]
 */

import type { TransactionEvent } from '../src/index.ts';
import { checkTransactions } from '../src/index.ts';
import { recordStore } from '../test/transactions/snapshot-store.ts';

const count = Number(process.argv[2] ?? 10_000);
const SHAPES = [
  { clients: 20, keys: 20, steps: 4 },
  { clients: 25, keys: 2000, steps: 12 },
  { clients: 100, keys: 200, steps: 4 },
];

console.log(
  '| Clients, keys, steps | Level | Full history | Completions without processes | One process after another |',
);
for (const shape of SHAPES) {
  for (const [mode, isolation] of [
    ['serial', 'serializable'],
    ['snapshot', 'snapshot-isolation'],
  ] as const) {
    const full = recordStore({ ...shape, seed: 7, count, mode });
    const completions = full.filter(({ type }) => type === 'ok');
    const cells = [
      full,
      completions.map(({ type, value }): TransactionEvent => ({ type, value })),
      completions.toSorted((a, b) => Number(a.process) - Number(b.process)),
    ].map((events) => {
      const start = process.cpuUsage();
      const { verdict } = checkTransactions(events, { isolation });
      const { user, system } = process.cpuUsage(start);
      return `${((user + system) / 1e6).toFixed(1)} s${verdict === 'valid' ? '' : `, ${verdict}`}`;
    });
    console.log(`| ${Object.values(shape).join(', ')} | ${isolation} | ${cells.join(' | ')} |`);
  }
}
