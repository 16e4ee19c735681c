import { errorMessage } from './errors.ts';
import { onOneLine } from './log-fields.ts';

/** A structured log. Messages are constant, all values are in the fields. A pino instance implements it. */
export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
  /** A logger that adds these fields to its lines. */
  child(fields: object): Logger;
}

/** The methods of `console` that are used. */
export interface ConsoleLog {
  info(...data: unknown[]): void;
  warn(...data: unknown[]): void;
  error(...data: unknown[]): void;
}

/** Where a program wants the log to go. `false`: nowhere. */
export type LogOption = Logger | ConsoleLog | false;

/**
 * Creates a {@link Logger}. `console` gets all levels but debug. Without `log` it gets warnings and errors, so that no
 * known problem stays hidden.
 */
export function loggerOf(log?: LogOption): Logger {
  if (log === false) return silentLogger;
  if (log === undefined) return consoleLogger({ ...console, info: () => {} }, {});
  if (Object(log) !== log) {
    throw new TypeError('the option log takes console, a logger such as pino, or false');
  }
  return 'child' in log ? log : consoleLogger(log, {});
}

function consoleLogger(log: ConsoleLog, base: object): Logger {
  return {
    debug: () => {},
    info: (fields, message) => log.info(message, onOneLine(withoutStack({ ...base, ...fields }))),
    warn: (fields, message) => log.warn(message, onOneLine(withoutStack({ ...base, ...fields }))),
    error: (fields, message) => log.error(message, onOneLine({ ...base, ...fields })),
    child: (fields) => consoleLogger(log, { ...base, ...fields }),
  };
}

/** Leaves out the stack trace of an error. Most warnings are about the network, where the message says enough. */
function withoutStack(fields: object): object {
  return 'err' in fields ? { ...fields, err: errorMessage(fields.err) } : fields;
}

/** Drops every line. */
export const silentLogger: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLogger,
};

/** A logger that adds fields to its lines. `stamp` is called for each line. */
export function stampedLogger(inner: Logger, stamp: () => object): Logger {
  return {
    debug: (fields, message) => inner.debug({ ...stamp(), ...fields }, message),
    info: (fields, message) => inner.info({ ...stamp(), ...fields }, message),
    warn: (fields, message) => inner.warn({ ...stamp(), ...fields }, message),
    error: (fields, message) => inner.error({ ...stamp(), ...fields }, message),
    child: (fields) => stampedLogger(inner.child(fields), stamp),
  };
}

/** A line of a {@link RecordingLogger}. */
export interface LogLine {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly fields: Readonly<Record<string, unknown>>;
  readonly message: string;
}

/** A logger that keeps its lines, for tests. */
export interface RecordingLogger extends Logger {
  /** The lines of this logger and its children, oldest first. */
  readonly lines: readonly LogLine[];
}

/** @param capacity how many lines it keeps. */
export function recordingLogger(capacity = 10_000): RecordingLogger {
  const lines: LogLine[] = [];
  const keep = (level: LogLine['level'], fields: object, message: string): void => {
    if (lines.length >= capacity) lines.shift();
    lines.push({ level, fields: { ...fields }, message });
  };
  const logger = (base: object): RecordingLogger => ({
    lines,
    debug: (fields, message) => keep('debug', { ...base, ...fields }, message),
    info: (fields, message) => keep('info', { ...base, ...fields }, message),
    warn: (fields, message) => keep('warn', { ...base, ...fields }, message),
    error: (fields, message) => keep('error', { ...base, ...fields }, message),
    child: (fields) => logger({ ...base, ...fields }),
  });
  return logger({});
}
