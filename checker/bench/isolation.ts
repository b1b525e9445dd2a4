/**
 * Measures the CPU time and memory with which the built command reads and checks simulated
 * transactions. Run `npm run build` first.
 *
 * Usage: npm run bench -- isolation [TRANSACTIONS...]
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Simulation } from '../test/transactions/simulate.ts';
import { simulate, toEdn } from '../test/transactions/simulate.ts';

const COMMAND = join(import.meta.dirname, '../dist/cli/porcupine-ts.js');
const PRINT_USAGE = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

const KINDS: Readonly<Record<string, Pick<Simulation, 'action' | 'staleShare' | 'writesPerKey'>>> =
  {
    'valid lists': { action: 'append', writesPerKey: 32 },
    'lists with stale reads': { action: 'append', writesPerKey: 32, staleShare: 0.05 },
    'valid registers': { action: 'w', writesPerKey: 32 },
  };

const counts = process.argv.slice(2).map(Number);
const directory = mkdtempSync(join(tmpdir(), 'isolation-'));
const file = join(directory, 'history.edn');

for (const count of counts.length > 0 ? counts : [100_000, 1_000_000]) {
  for (const [name, kind] of Object.entries(KINDS)) {
    writeFileSync(file, '');
    let [index, text] = [0, ''];
    for (const event of simulate({ ...kind, seed: 1, count, clients: 20, keys: 50 })) {
      text += toEdn(event, index++);
      if (index % 10_000 !== 0 && index < 2 * count) continue;
      appendFileSync(file, text);
      text = '';
    }
    const args = [
      '--import',
      PRINT_USAGE,
      COMMAND,
      'check',
      file,
      '--isolation',
      'strict-serializable',
    ];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    // The command and its child process each print a line.
    const usages = stderr
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as NodeJS.ResourceUsage);
    const total = (field: keyof NodeJS.ResourceUsage): number =>
      usages.reduce((sum, usage) => sum + usage[field], 0);
    const seconds = ((total('userCPUTime') + total('systemCPUTime')) / 1e6).toFixed(1);
    console.log(
      `${count} transactions, ${name}: ${seconds} CPU s, ${Math.round(total('maxRSS') / 1024)} MB; ${stdout.split('\n')[0]}`,
    );
  }
}
rmSync(directory, { recursive: true });
