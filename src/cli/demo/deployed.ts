// The part of `linlab demo` that tests the deployed store.

import { resolve } from 'node:path';
import type { SmokeTest } from '../../builtin/deployed/smoke-tests.ts';
import { runSmokeTest, SMOKE_TESTS } from '../../builtin/deployed/smoke-tests.ts';
import { DEPLOYED } from '../../builtin/deployed/summary.ts';
import { formatScenario } from '../../builtin/formats.ts';
import type { RunCheckResult } from '../../lab/run/check-run.ts';
import type { HostName } from '../../lab/run/system.ts';
import { HostError } from '../../lab/run/system.ts';
import { displayPath, writeText } from '../../runner/files.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print } from '../io/io.ts';
import { colorVerdict } from '../output/format.ts';
import { pathForCopy } from '../../runner/own-output.ts';

type Judgement = Pick<RunCheckResult, 'verdict' | 'explanation'>;

export interface DeployedResult extends Judgement {
  readonly host: HostName;
  /** The path of the scenario file. */
  readonly scenario: string;
}

async function judge(test: SmokeTest): Promise<Judgement> {
  try {
    return (await runSmokeTest(test)).judgement;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return { verdict: 'unknown', explanation: error.message };
  }
}

function printResult(io: Io, title: string, result: DeployedResult): void {
  const { host, verdict, explanation, scenario } = result;
  const line = `${DEPLOYED.name} on ${host}: ${title}: ${verdict}`;
  print(io, colorVerdict(colorsFor(io, io.stdout), verdict, line));
  if (verdict === 'linearizable') return;
  const flags = `--system ${DEPLOYED.name} --host ${host}`;
  print(io, `  ${explanation}\n  replay: ${io.command} replay ${quoteArgument(scenario)} ${flags}`);
}

/** Saves and runs the smoke tests in order, until one does not pass or `signal` aborts. */
export async function testDeployed(
  io: Io,
  signal: AbortSignal,
  out: string,
  printsText: boolean,
): Promise<DeployedResult[]> {
  const results: DeployedResult[] = [];
  for (const test of SMOKE_TESTS) {
    const text = formatScenario(test.scenario);
    const scenario = displayPath(io, pathForCopy(io, resolve(io.cwd, out, test.host), text));
    writeText(io, scenario, text);
    const { verdict, explanation } = await judge(test);
    const result: DeployedResult = { host: test.host, scenario, verdict, explanation };
    results.push(result);
    if (printsText) printResult(io, test.title, result);
    if (verdict !== 'linearizable' || signal.aborted) break;
  }
  return results;
}
