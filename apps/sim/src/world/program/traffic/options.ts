import { validateHeaderName, validateHeaderValue } from 'node:http';
import { inspect } from 'node:util';
import { errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { SimUsageError } from '../../../errors.ts';
import { checkOptions, type Duration, integer, milliseconds } from '../options.ts';

/** A request that clients send again and again. */
export interface TrafficRequest {
  /** Default `GET`. */
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** The status that it must get. Default: any below 400. */
  readonly status?: number;
}

/** What clients send through the load balancer. */
export interface TrafficOptions {
  /** Such as `'GET /orders'`. They take turns. Default: `GET /`, whose failures are only recorded. */
  readonly requests?: readonly (string | TrafficRequest)[];
  /** The path of the readiness probe. Default: a usual one that the program has, such as `/ready`; else an open port. */
  readonly readinessProbe?: string;
  /** Default: the port of each replica's first HTTP server. */
  readonly port?: number;
  /** A response that takes longer is slow. Default `1s`. */
  readonly slow?: Duration;
  /** With false, each request waits for the one before it, so that none can race. Default true. */
  readonly concurrent?: boolean;
}

/** A request as it is sent. */
export interface PlannedRequest {
  /** Such as `GET /orders`. */
  readonly label: string;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  accepts(status: number): boolean;
}

/** Checked {@link TrafficOptions}. */
export interface TrafficPlan {
  readonly requests: readonly PlannedRequest[];
  readonly isNamed: boolean;
  readonly isConcurrent: boolean;
  readonly readinessProbe: string | undefined;
  readonly port: number | undefined;
  readonly slowMs: number;
}

const MAX_REQUESTS = 1000;

/** @throws {SimUsageError} */
export function planTraffic(options: TrafficOptions): TrafficPlan {
  checkOptions('traffic', options, {
    requests: 0,
    readinessProbe: 0,
    port: 0,
    slow: 0,
    concurrent: 0,
  });
  const { requests, readinessProbe, port, slow = '1s', concurrent = true } = options;
  if (typeof concurrent !== 'boolean')
    throw new SimUsageError(`concurrent is ${inspect(concurrent)}; use true or false`);
  if (requests !== undefined && !Array.isArray(requests)) {
    throw new SimUsageError(`requests is ${inspect(requests)}; use a list such as ["GET /orders"]`);
  }
  if (requests !== undefined) integer('the number of requests', requests.length, 1, MAX_REQUESTS);
  return {
    requests: requests?.map(planRequest) ?? [
      { ...planRequest('/'), accepts: (status: number) => status < 500 },
    ],
    isNamed: requests !== undefined,
    isConcurrent: concurrent,
    readinessProbe: readinessProbe === undefined ? undefined : checkedPath(readinessProbe),
    port: port === undefined ? undefined : integer('port', port, 1, 65_535),
    slowMs: milliseconds('slow', slow, 1),
  };
}

/** Reads `/path`, `METHOD /path`, `METHOD /path BODY` or an object. @throws {SimUsageError} */
export function planRequest(given: string | TrafficRequest): PlannedRequest {
  const request = typeof given === 'string' ? parsed(given) : given;
  checkOptions('a request', request, { method: 0, path: 0, headers: 0, body: 0, status: 0 });
  const { body, status } = request;
  const [method, path] = [String(request.method ?? 'GET').toUpperCase(), checkedPath(request.path)];
  if (!/^[A-Z-]+$/.test(method))
    throw new SimUsageError(`${inspect(method)} is not an HTTP method`);
  if (status !== undefined) integer(`the status of ${method} ${path}`, status, 200, 599);
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const isJson = text !== undefined && (typeof body !== 'string' || /^\s*[[{]/.test(body));
  const headers: Record<string, string> = isJson ? { 'content-type': 'application/json' } : {};
  if (!isRecord(request.headers ?? {}) || Array.isArray(request.headers)) {
    throw new SimUsageError(
      `${method} ${path}: write headers as a mapping, such as { authorization: Bearer abc }`,
    );
  }
  for (const [name, value] of Object.entries(request.headers ?? {})) {
    try {
      validateHeaderName(name);
      validateHeaderValue(name, value);
    } catch (cause) {
      throw new SimUsageError(`${method} ${path}: ${errorMessage(cause)}`, { cause });
    }
    headers[name.toLowerCase()] = value;
  }
  const accepts = (got: number): boolean => (status === undefined ? got < 400 : got === status);
  return { label: `${method} ${path}`, method, path, headers, body: text, accepts };
}

function parsed(text: string): TrafficRequest {
  const [, method = 'GET', path = text, body] =
    /^(?:(\w+) +)?(\S+)(?: +(.+))?$/s.exec(text.trim()) ?? [];
  return { method, path, body };
}

function checkedPath(path: unknown): string {
  if (typeof path === 'string' && path.startsWith('/')) {
    return path.toWellFormed().replace(/[^!-~]+/g, encodeURI);
  }
  throw new SimUsageError(`${inspect(path)} is not a path; write one such as "/orders"`);
}
