import { type Signal, signal } from '@preact/signals';
import type { Problem } from '../../src/contract/schema/common.ts';
import { decodeTokens, type TokenTable } from '../../src/verdicts/plan/token-table.ts';
import { ROOT } from '../root.ts';

/** The node refused a request or could not answer it. */
export class ApiError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

type Query = Readonly<Record<string, string | number | undefined>>;

/** Reads JSON from the API. @throws {ApiError} */
export async function read<T>(path: string, query: Query = {}, signal?: AbortSignal): Promise<T> {
  return await answerOf(await open(urlOf(path, query), signal));
}

/** Starts to read an answer, with the admin token if there is one. @throws {ApiError} */
export async function open(url: string, signal?: AbortSignal): Promise<Response> {
  const token = adminToken.peek();
  const headers = new Headers(token === '' ? [] : [['authorization', `Bearer ${token}`]]);
  return await request(url, { headers, signal: signal ?? null });
}

/** Whether the node wants its admin token for a request. */
export function needsToken(error: unknown): boolean {
  return error instanceof ApiError && error.problem.status === 401;
}

/** Keeps a token for all further requests, if the node takes it. @throws {ApiError} */
export async function unlock(token: string): Promise<void> {
  await request(urlOf('status/config/diff'), { headers: { authorization: `Bearer ${token}` } });
  adminToken.value = token;
}

/** A change that the browser has not sent by then never will be, so it cannot replace a newer one later. */
const REQUEST_LIMIT_MS = 10_000;

/** The last token that the node has taken. It is gone when the page is closed. */
export const adminToken: Signal<string> = signal('');

/**
 * Asks the node to change something.
 * @param token what is in the file of `-server.admin-token-file`. Default: the one that the node took last.
 * @throws {ApiError}
 */
export async function send<T>(path: string, body: unknown, token = adminToken.peek()): Promise<T> {
  return await change('POST', path, JSON.stringify(body), token);
}

/** As {@link send}, with any method and a body that is JSON already. @throws {ApiError} */
export async function change<T>(
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  body: string | undefined,
  token = adminToken.peek(),
): Promise<T> {
  const headers = new Headers({ 'content-type': 'application/json' });
  if (token !== '') headers.set('authorization', `Bearer ${token}`);
  const init = {
    method,
    headers,
    body: body ?? null,
    signal: AbortSignal.timeout(REQUEST_LIMIT_MS),
  };
  const response = await request(urlOf(path), init).catch((error: unknown) => {
    if (error instanceof ApiError) throw error;
    throw new ApiError({
      type: 'about:blank',
      title: 'No answer',
      status: 0,
      detail: 'The node did not answer, so the change may not have been made.',
      next: 'Check it, and try again.',
    });
  });
  adminToken.value = token;
  return await answerOf(response);
}

/** Reads the tokens of a ring. @throws {ApiError} */
export async function readTokens(query: Query, signal?: AbortSignal): Promise<TokenTable> {
  const response = await request(urlOf('tokens', query), signal && { signal });
  const version = (response.headers.get('etag') ?? '').replaceAll(/^W\/|"/g, '');
  return { version, ...decodeTokens(await response.arrayBuffer()) };
}

/** The address of an answer of the API. */
export function urlOf(path: string, query: Query = {}): string {
  const text = new URLSearchParams(
    Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    ),
  ).toString();
  return `${ROOT}api/v1/${path}${text === '' ? '' : `?${text}`}`;
}

async function request(url: string, init: RequestInit = {}): Promise<Response> {
  const response = await fetch(url, init);
  if (response.ok) return response;
  throw new ApiError(await problemOf(response));
}

async function answerOf<T>(response: Response): Promise<T> {
  return await response.json();
}

/** Not every refusal is a problem document: the guard of changes answers with text. */
async function problemOf(response: Response): Promise<Problem> {
  const { status } = response;
  const text = await response.text();
  if (response.headers.get('content-type')?.includes('json')) return JSON.parse(text);
  return { type: 'about:blank', title: 'The node refused', status, detail: text.trim(), next: '' };
}
