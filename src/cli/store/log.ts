// A replica's logger. It writes one line per message to stderr, as text or JSON, with a timestamp
// and a level.

import { InvalidArgumentError, Option } from 'commander';
import type { Level, Logger } from '../../kvpaxos/runtime/logger.ts';
import { LOG_LEVELS } from '../../kvpaxos/runtime/logger.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';

export interface LogFlags {
  readonly logLevel: Level;
  readonly logFormat: 'text' | 'json';
}

/** Parses a log level case-insensitively, and accepts `warning` as an alias for `warn`. */
function parseLevel(text: string): Level {
  const name = text.toLowerCase().replace(/^warning$/, 'warn');
  const level = LOG_LEVELS.find((candidate) => candidate === name);
  if (level !== undefined) return level;
  throw new InvalidArgumentError(`Expected one of ${LOG_LEVELS.join(', ')}.`);
}

export const logLevelFlag = (defaultLevel: Level): Option =>
  new Option('--log-level <level>', `minimum severity to log: ${LOG_LEVELS.join(', ')}`)
    .argParser(parseLevel)
    .default(defaultLevel);

export const logFormatFlag = (): Option =>
  new Option('--log-format <format>', 'log format; json writes one object per line')
    .choices(['text', 'json'])
    .default('text');

const LEVEL_WIDTH = Math.max(...LOG_LEVELS.map(({ length }) => length));

export function createLogger(io: Io, { logLevel, logFormat }: LogFlags, replica: number): Logger {
  const threshold = LOG_LEVELS.indexOf(logLevel);
  return (message, level) => {
    if (LOG_LEVELS.indexOf(level) > threshold) return;
    const time = new Date().toISOString();
    if (logFormat === 'json') printStderr(io, JSON.stringify({ time, level, replica, message }));
    else {
      printStderr(
        io,
        `${time} ${level.toUpperCase().padEnd(LEVEL_WIDTH)} replica ${String(replica)}: ${message}`,
      );
    }
  };
}
