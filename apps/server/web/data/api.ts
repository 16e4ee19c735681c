import { type Signal, signal } from '@preact/signals';
import { parseKeepingDigits } from '../../src/contract/exact-json.ts';
import { READ_ONLY_TITLE } from '../../src/contract/read-only.ts';
import type { Problem } from '../../src/contract/schema/common.ts';
import { decodeTokens, type TokenTable } from '../../src/verdicts/plan/token-table.ts';
import { ROOT } from '../root.ts';
import { authorization } from './authorization.ts';

/** The node refused a request or could not answer it. */
class ApiError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

type Query = Readonly<Record<string, string | number | undefined>>;

const READ_LIMIT_MS = 30_000;
/** A change that the browser has not sent by then never will be, so it cannot replace a newer one later. */
const CHANGE_LIMIT_MS = 10_000;
/** What a reverse proxy answers for a node that it cannot reach. */
const GATEWAY_STATUSES = [502, 503, 504];

const NO_ANSWER: Problem = {
  type: 'about:blank',
  title: 'No answer',
  status: 0,
  detail: 'The node does not answer.',
  next: '',
};

/** The last token that the node has taken. It is gone when the page is closed. */
export const adminToken: Signal<string> = signal('');

/** Why a request of this module has failed. */
export function problemIn(error: unknown): Problem {
  return error instanceof ApiError ? error.problem : NO_ANSWER;
}

/** Whether the node has said nothing, as opposed to refusing. */
export function isNoAnswer({ status }: Problem): boolean {
  return status === NO_ANSWER.status;
}

/** Whether the node wants a token for a request, or a better one than it got. */
export function needsToken(problem: Problem | undefined): boolean {
  return problem?.status === 401 || problem?.title === READ_ONLY_TITLE;
}

/** Reads JSON from the API. */
export async function read<T>(path: string, query: Query = {}, signal?: AbortSignal): Promise<T> {
  return parseKeepingDigits(await (await get(urlOf(path, query), signal)).text());
}

/** Reads the tokens of a ring. */
export async function readTokens(query: Query, signal?: AbortSignal): Promise<TokenTable> {
  const response = await get(urlOf('tokens', query), signal);
  const version = (response.headers.get('etag') ?? '').replaceAll(/^W\/|"/g, '');
  return { version, ...decodeTokens(await response.arrayBuffer()) };
}

/** Saves an answer of the node as a file. A plain link would not send the token. */
export async function download(path: string, name: string): Promise<void> {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(await (await get(ROOT + path.slice(1))).blob());
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Keeps a token for all further requests, if the node takes it. */
export async function unlock(token: string): Promise<void> {
  await get(urlOf('store'), undefined, token);
  adminToken.value = token;
}

/** A request that changes something. */
export interface Change {
  readonly method: 'POST' | 'PUT' | 'DELETE';
  readonly url: string;
  /** JSON. */
  readonly body?: string | undefined;
}

/** Asks the node to change something, and keeps the token if the node takes it. */
export async function change<T>({ method, url, body }: Change, token: string): Promise<T> {
  const headers = { 'content-type': 'application/json', ...authorization(token) };
  const signal = AbortSignal.timeout(CHANGE_LIMIT_MS);
  try {
    const answer: T = await (await request(url, { method, headers, body, signal })).json();
    adminToken.value = token;
    return answer;
  } catch (error) {
    if (!isNoAnswer(problemIn(error))) throw error;
    const detail = 'The node did not answer, so the change may not have been made.';
    throw new ApiError({ ...NO_ANSWER, detail, next: 'Check it, and try again.' });
  }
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

function get(url: string, stop?: AbortSignal, token = adminToken.peek()): Promise<Response> {
  const limit = AbortSignal.timeout(READ_LIMIT_MS);
  const signal = stop === undefined ? limit : AbortSignal.any([stop, limit]);
  return request(url, { headers: authorization(token), signal });
}

async function request(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init);
  if (response.ok) return response;
  throw new ApiError(await problemOf(response));
}

/** The node answers with a problem document or with plain text. Anything else comes from a proxy. */
async function problemOf(response: Response): Promise<Problem> {
  const { status, headers } = response;
  const type = headers.get('content-type') ?? '';
  if (type.startsWith('application/problem+json')) return await response.json();
  if (GATEWAY_STATUSES.includes(status)) return NO_ANSWER;
  const detail = type.startsWith('text/plain')
    ? (await response.text()).trim()
    : `A proxy in front of the node answered with status ${status}.`;
  return { type: 'about:blank', title: 'The request was refused', status, detail, next: '' };
}
