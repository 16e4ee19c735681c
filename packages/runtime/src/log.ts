import { errorMessage } from './errors.ts';
import { logfmt, onOneLine, traceOf } from './log-fields.ts';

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

/** Where a program wants the log to go: `console`, or a logger of pino, winston, bunyan, consola or NestJS. `false`: nowhere. */
export type LogOption =
  Logger | ConsoleLog | Record<'log' | 'warn' | 'error', (message: string) => void> | false;

type Level = 'debug' | 'info' | 'warn' | 'error';
type Winston = Record<Level, (message: string, fields: object) => void>;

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
  if (isWinston(log)) return winstonLogger(log, {});
  if ('child' in log) return withErrorSerializer(log);
  if ('info' in log || !('log' in log)) return consoleLogger(log, {});
  // NestJS names the level `log`, and would print the fields as an entry of their own.
  const at = (level: keyof typeof log) => (message: string, fields: object) =>
    log[level](`${message} ${logfmt(fields)}`.trimEnd());
  return consoleLogger({ info: at('log'), warn: at('warn'), error: at('error') }, {});
}

function isWinston(log: object): log is Winston {
  return 'transports' in log && 'child' in log;
}

/** winston takes the message first, and prints an error among the fields as `{}`. */
function winstonLogger(log: Winston, base: object): Logger {
  const at = (level: Level) => (fields: object, message: string) => {
    const trace = 'err' in fields && fields.err instanceof Error && { err: traceOf(fields.err) };
    // With custom levels, such as those of syslog, a method can be missing.
    const write = log[level] ?? (level === 'warn' ? log.error : undefined);
    write?.call(log, message, { ...base, ...fields, ...trace });
  };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => winstonLogger(log, { ...base, ...fields }),
  };
}

/** bunyan prints an error as `{}` unless it has a serializer for the field. */
function withErrorSerializer(log: Logger): Logger {
  if (!('addSerializers' in log) || Reflect.get(log, 'serializers')?.err) return log;
  const err = (value: unknown): unknown =>
    value instanceof Error ? { ...value, message: value.message, stack: traceOf(value) } : value;
  return log.child({ serializers: { err } });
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

/** A logger for tests that keeps its last `capacity` lines in memory. */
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
