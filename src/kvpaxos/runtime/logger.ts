// The logging interface of a live replica.

/** Log levels, from most to least severe. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const;

/** The severity of a log message. */
export type Level = (typeof LOG_LEVELS)[number];

/** Receives one log message and its severity. */
export type Logger = (line: string, level: Level) => void;
