// Runs a transcript: a text file of comments (`#`) and commands (`>`), with the expected output
// indented under each command.

import type { CoveragePoint } from '../../../src/kvpaxos/replica/coverage-points.ts';
import { startCluster, performCommand } from './commands.ts';
import type { ScriptedCluster } from './cluster.ts';

export interface TranscriptResult {
  readonly text: string;
  /** The coverage points that the transcript reached. */
  readonly coveragePoints: ReadonlySet<CoveragePoint>;
}

/** Returns the lines of a transcript without the recorded output. */
function scriptOf(text: string): string[] {
  return text.split('\n').filter((line) => !line.startsWith('  '));
}

function perform(cluster: ScriptedCluster | null, command: string): ScriptedCluster {
  const tokens = command.split(/\s+/);
  if (tokens[0] === 'cluster') return startCluster(tokens.slice(1));
  if (cluster === null) throw new Error('A transcript must begin with a "cluster" command');
  performCommand(cluster, tokens);
  return cluster;
}

/** Runs the commands of a transcript and returns the transcript with their actual output. */
export function render(text: string): TranscriptResult {
  let cluster: ScriptedCluster | null = null;
  const lines: string[] = [];
  for (const line of scriptOf(text)) {
    lines.push(line);
    if (!line.startsWith('> ')) continue;
    try {
      cluster = perform(cluster, line.slice(2).trim());
    } catch (cause) {
      throw new Error(`The command "${line}" failed after:\n${lines.slice(-30).join('\n')}`, {
        cause,
      });
    }
    lines.push(...cluster.output);
  }
  return { text: lines.join('\n'), coveragePoints: cluster?.coveragePoints ?? new Set() };
}
