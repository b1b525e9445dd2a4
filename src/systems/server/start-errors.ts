// Explains a cluster that did not start: the error quotes the node that stopped, and names the saved logs.

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StartRequest } from '../../lab/run/confinement.ts';
import type { SavesStartLogs } from '../../lab/run/start-logs.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { HostError, withStart } from '../../lab/run/system.ts';
import { originOfOutput, originOfStack, quoteError } from '../shared/crash-origin.ts';
import type { NodeProgram, RunningNode } from './platform.ts';
import { maskSecrets } from '../../lab/run/secrets.ts';

const OWN_ADDRESS_ADVICE =
  "A node must listen on the `port` or `ports` that linlab assigns. Its own entry in `nodes` also works for a Node.js server, and with `network: 'namespaces'`.";

/** The text only chooses advice and a second attempt, so a wrong guess changes no verdict. */
export const mentionsUsedAddress = (output: string): boolean =>
  /EADDRINUSE|already in use/i.test(output);

/** Python prints these tracebacks for an exception that does not end the program. */
const SURVIVED_ERROR =
  /^Exception (?:in thread (?!")|ignored |occurred during ).*\nTraceback .*\n(?:[ \t].*\n)*.*/gm;

/** A program that still runs may print errors from which it recovers, so only a fatal one is quoted. */
function quoteOf({ crashStack, exitReason, output }: NodeProgram): string {
  if (crashStack !== null) return originOfStack(crashStack).error;
  const relevant =
    output.split('\n').find(mentionsUsedAddress)?.trim() ??
    output.replaceAll('\r\n', '\n').replace(SURVIVED_ERROR, '');
  return exitReason === null ? (originOfOutput(relevant)?.error ?? '') : quoteError(relevant);
}

/** The first line has the cause, because most outputs show only that line. */
export function describeFailedStart(summary: string, program: NodeProgram, advice: string): string {
  const quote = quoteOf(program);
  return [
    quote === '' ? summary : `${summary}: "${quote}"`,
    `command: ${program.commandLine}`,
    program.lastLines(),
    mentionsUsedAddress(program.output) ? OWN_ADDRESS_ADVICE : advice,
  ].join('\n');
}

/** A failure of a cluster before its run. */
export class StartError extends HostError {
  /** The whole output of each node, by its name. */
  readonly logs: ReadonlyMap<string, string>;

  constructor({ code, message, cause }: HostError, nodes: readonly RunningNode[]) {
    // `setup` and `leader` also fail if a node exits just after it became ready.
    const dead = nodes.find(({ program }) => program.exitReason !== null);
    const text =
      dead === undefined || code === 'process-died'
        ? message
        : describeFailedStart(
            `${message.split('\n')[0]}. ${dead.name} had exited ${dead.program.exitReason}`,
            dead.program,
            '',
          ).trimEnd();
    super(code, text, cause);
    this.logs = new Map(nodes.map(({ name, program }) => [name, program.outputLog.whole]));
  }
}

function saveLogs(error: StartError, parent: string): void {
  try {
    mkdirSync(parent, { recursive: true });
    const folder = mkdtempSync(join(parent, 'linlab-start-'));
    for (const [name, text] of error.logs)
      writeFileSync(join(folder, `${name}.log`), maskSecrets(text));
    error.message += `\nlogs of all nodes: ${folder}`;
  } catch {
    // Missing logs must not hide the failure.
  }
}

/** Returns a handler that rethrows. It saves only its first logs, because shrinking may fail to start many times. */
function newLogSaver(parent: () => string): (error: unknown) => never {
  let hasSaved = false;
  return (error) => {
    if (error instanceof StartError && !hasSaved && [...error.logs.values()].some(Boolean)) {
      hasSaved = true;
      saveLogs(error, parent());
    }
    throw error;
  };
}

/** Saves the logs of a failed start once its error leaves the system. Earlier attempts may have failed too. */
export function withStartLogs(system: SystemUnderTest): SystemUnderTest & SavesStartLogs {
  let folder: string | null = null;
  const parent = (): string => folder ?? tmpdir();
  const logged = withStart(system, async (host, request: StartRequest = {}) => {
    // The errors of a further cluster are never reported.
    if (request.clusterNumber) return system.start(host, request);
    const save = newLogSaver(parent);
    const running = await system.start(host, request).catch(save);
    return { stop: () => running.stop(), execute: (...run) => running.execute(...run).catch(save) };
  });
  const impossible = system.impossible?.bind(system);
  return {
    ...logged,
    saveStartLogsIn: (path) => void (folder = path),
    ...(impossible && { impossible: (...args) => impossible(...args).catch(newLogSaver(parent)) }),
  };
}
