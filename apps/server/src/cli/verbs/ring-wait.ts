import { parseDuration } from '@ml/config/internal';
import type { SafeToRestart } from '../../contract/schema/restart.ts';
import { named } from '../../verdicts/ring-words.ts';
import { ApiError } from './api-client.ts';
import { json, lines } from './text.ts';
import { exitCodes, usageError, type Verb } from './verb.ts';

const POLL_MS = 2000;
const DEFAULT_TIMEOUT = '10m';

export const ringWait: Verb = {
  name: 'ring wait',
  args: '',
  summary: 'Wait until an instance or zone may restart',
  details: [
    'ml-server ring wait --safe-to-restart ingester-3 && restart ingester-3',
    '',
    'Exits with 0 once all writes and queries work without it, and all other',
    'instances are back and ready. Call it after the previous one has stopped.',
  ],
  options: [
    'safe-to-restart',
    'timeout',
    'skip-ready',
    'returns-within',
    'max-unavailable',
    'replicas',
    'only-ring',
  ],
  run: async ({ api, terminal, options }) => {
    const { ring, 'safe-to-restart': target, 'returns-within': returnsWithin } = options;
    if (!target) throw usageError(ringWait, 'name an instance or a zone with --safe-to-restart');
    const timeout = options.timeout ?? DEFAULT_TIMEOUT;
    const deadline = terminal.now() + durationOf('timeout', timeout);
    const query = {
      ring,
      target,
      skipReady: options['skip-ready'] ? 'true' : undefined,
      onlyRing: options['only-ring'] ? 'true' : undefined,
      maxUnavailable: countOf('max-unavailable', options['max-unavailable']),
      replicas: countOf('replicas', options.replicas),
      returnsWithinMs:
        returnsWithin === undefined ? undefined : `${durationOf('returns-within', returnsWithin)}`,
    };
    let said = '';
    // A node that restarts meanwhile has forgotten who is missing.
    let known = { awaited: '[]', atMs: terminal.now() };
    for (;;) {
      const awaitedAgeMs = `${Math.round(terminal.now() - known.atMs)}`;
      const answer = await api
        .get<SafeToRestart>('/safe-to-restart', { ...query, awaited: known.awaited, awaitedAgeMs })
        .catch(refusalOf);
      if (!(answer instanceof ApiError)) {
        terminal.write(
          options.json ? json(answer) : safeText(answer, options['skip-ready'] === true),
        );
        return exitCodes.done;
      }
      const awaited = answer.problem?.awaited;
      if (awaited !== undefined) known = { awaited: JSON.stringify(awaited), atMs: terminal.now() };
      if (answer.message !== said) terminal.warn(`${answer.message}\n`);
      said = answer.message;
      const leftMs = deadline - terminal.now();
      const isFinal = leftMs <= 0 || isPermanentError(answer);
      if (!isFinal && (await terminal.wait(Math.min(POLL_MS, leftMs)))) continue;
      if (options.json && answer.problem !== undefined) terminal.write(json(answer.problem));
      if (!isPermanentError(answer)) {
        terminal.warn(
          lines([
            `${isFinal ? `Gave up after ${timeout}` : 'Interrupted'}: do not restart ${target}.`,
          ]),
        );
      }
      return exitCodeOf(answer);
    }
  },
};

function refusalOf(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}

/** Whether a retry cannot succeed. A node that does not answer may be restarting, and one that has just started lacks its rings. */
function isPermanentError({ problem }: ApiError): boolean {
  return problem !== undefined && problem.status < 409 && problem.title !== 'No such ring';
}

function exitCodeOf({ problem }: ApiError): number {
  if (problem?.status === 409) return exitCodes.keysLost;
  return problem?.status === 503 ? exitCodes.unknown : exitCodes.failed;
}

function safeText({ ids, ready, note }: SafeToRestart, skipsReady: boolean): string {
  const unasked = skipsReady
    ? 'By gossip alone: the gate did not wait for /ready.'
    : 'It serves nothing now.';
  const basis = ready === undefined ? unasked : `Other instances that are ready: ${ready}.`;
  return lines([`Safe to restart: ${named(ids)}. ${basis}${note ? ` ${note}` : ''}`]);
}

/** @throws {ConfigError} */
function countOf(option: string, text: string | undefined): string | undefined {
  if (text === undefined || /^[1-9]\d{0,5}$/.test(text)) return text;
  throw usageError(
    ringWait,
    `--${option} takes a whole number from 1 to 999999, not ${JSON.stringify(text)}`,
  );
}

/** @throws {ConfigError} */
function durationOf(option: string, text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 0) return ms;
  throw usageError(
    ringWait,
    `--${option} takes a duration such as 10m, not ${JSON.stringify(text)}`,
  );
}
