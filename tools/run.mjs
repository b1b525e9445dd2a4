// Implements `npm run bench -- NAME` and `npm run tool -- NAME`. Without a name, it lists the choices.

import { execFileSync, spawnSync } from 'node:child_process';

const TSX = ['tsx', '-C', '@linlab/source'];
const bench = (file) => [...TSX, `bench/${file}.ts`];
const simulatorBench = (file) => [...TSX, '--max-semi-space-size=64', `bench/${file}.ts`];
const checkerBench = (file) => ['node', 'checker/tools/bench.mjs', `${file}.ts`];
const tool = (file) => [...TSX, `tools/${file}.ts`];

const COMMANDS = {
  bench: {
    backends: bench('backends'),
    bounded: bench('bounded'),
    campaign: bench('campaign'),
    'catch-up': bench('catching-up'),
    checker: checkerBench('bench'),
    cold: checkerBench('cold'),
    registers: checkerBench('registers'),
    equal: bench('equality'),
    failover: bench('failover'),
    forms: simulatorBench('forms'),
    'known-bugs': bench('known-bugs'),
    memory: checkerBench('memory'),
    'protocol-mutants': bench('protocol-mutants'),
    races: checkerBench('races'),
    isolation: checkerBench('isolation'),
    // Bundling would fail on the optional drivers of the SQL libraries.
    services: [...TSX, 'checker/bench/services.ts'],
    repeats: checkerBench('repeats'),
    report: bench('report'),
    simulator: bench('simulator'),
    soak: ['unshare', '--map-root-user', '--net', '--mount', '--', ...bench('soak')],
    store: bench('store'),
    strategies: simulatorBench('strategies'),
    systems: bench('systems'),
    threads: checkerBench('threads'),
    twice: simulatorBench('twice'),
    values: bench('values'),
    workers: bench('workers'),
  },
  tool: {
    blind: tool('blind-reports'),
    coverage: tool('coverage'),
    docs: tool('docs'),
    expected: tool('renew-expected'),
    explore: tool('explore'),
    mutate: [
      'node',
      'node_modules/@stryker-mutator/core/bin/stryker.js',
      'run',
      'checker/stryker.config.mjs',
    ],
    'mutation-report': [...TSX, 'checker/test/trust/mutation-report.ts'],
    references: [
      'sh',
      '-c',
      "TEST_SCALE=1 LINLAB_REFERENCES=renew vitest run --project 'integration*' report/references report/large -t 'reference screenshot'",
    ],
    sample: tool('sample'),
    scenarios: tool('mutant-scenarios'),
    transcripts: tool('transcripts'),
  },
};

const [group, name, ...args] = process.argv.slice(2);
const commands = COMMANDS[group];
if (Object.hasOwn(commands, name)) {
  const dependencies = name === 'mutate' ? ['mutation'] : ['subjects', 'tools'];
  execFileSync('node', ['dev-dependencies/install.mjs', ...dependencies], { stdio: 'inherit' });
  const [program, ...argv] = commands[name];
  const { status, error } = spawnSync(program, [...argv, ...args], { stdio: 'inherit' });
  if (error) throw error;
  process.exitCode = status ?? 1;
} else {
  if (name !== undefined) console.error(`Unknown name "${name}".`);
  console.error(`Usage: npm run ${group} -- NAME [arguments]`);
  console.error(`Names: ${Object.keys(commands).join(', ')}`);
  process.exitCode = 1;
}
