import { counted, seconds } from '../../../format.ts';
import type { RequestProblem, TrafficRecord } from '../record.ts';

const MAX_EXAMPLES = 4;
const MAX_EXCUSES = 5;

/** The cause of a request during which the simulation refused or delayed a call. */
export const OWN_LIMIT =
  'A limit of the simulator, which refused or delayed a call meanwhile. The program may be correct.';

/** Problems of one kind need only one example. */
export function problemKind({ text, cause }: Pick<RequestProblem, 'text' | 'cause'>): string {
  return `${text.replace(/ took .*/, '')} ${cause.replace(/".*"/, '')}`;
}

/**
 * Why the requests did not all succeed in time, with an example of each kind; undefined if they did, apart from excused ones.
 * @param showsCauses false if reruns have given a better answer
 */
export function trafficFailure(record: TrafficRecord, showsCauses = true): string | undefined {
  const { sent, failed, slow, problems, loopback } = record;
  if (sent === 0) return 'no request was sent';
  const lines =
    loopback === undefined
      ? []
      : [
          `the server listens only on the loopback address ${loopback}, which no load balancer can reach: listen on 0.0.0.0`,
        ];
  if (failed + slow > 0) lines.push(`of ${sent} requests, ${failed} failed and ${slow} were slow:`);
  const firsts = new Map<string, RequestProblem>();
  for (const problem of problems.filter(({ evidence }) => evidence !== undefined)) {
    const key =
      (showsCauses && problem.cause.replace(/".*"/, '')) || problemKind({ ...problem, cause: '' });
    if (!firsts.has(key)) firsts.set(key, problem);
  }
  for (const problem of [...firsts.values()].slice(0, MAX_EXAMPLES)) {
    lines.push(...exampleLines(problem, showsCauses));
  }
  return lines.length === 0 ? undefined : lines.join('\n');
}

/** How many failures were excused, and by what; undefined if none were. */
export function excusesText({ excused, excusedBy = {} }: TrafficRecord): string | undefined {
  if (excused === 0) return undefined;
  const all = Object.entries(excusedBy).sort(([, a], [, b]) => b - a);
  const rest = all.slice(MAX_EXCUSES).reduce((sum, [, count]) => sum + count, 0);
  return [
    `Not checked: ${counted(excused, 'request')} that failed or came late, and that a fault excuses:`,
    ...all.slice(0, MAX_EXCUSES).map(([label, count]) => `  ${count} by ${label}`),
    ...(rest > 0 ? [`  ${rest} by other faults`] : []),
  ].join('\n');
}

function exampleLines(problem: RequestProblem, showsCause: boolean): readonly string[] {
  const { atMs, replica, text, cause, evidence } = problem;
  const { request = '', body, log = [], calls = [], faults = [] } = evidence ?? {};
  const fields = {
    request: [request],
    response: body === undefined ? [] : [body || '(no body)'],
    log: log.length === 0 && replica !== '' ? ['(nothing)'] : log,
    calls,
    'in force': faults.length === 0 ? ['(no fault, no deploy)'] : faults,
  };
  return [
    `at ${seconds(atMs)}, ${text}${replica === '' ? '' : ` from ${replica}`}`,
    ...Object.entries(fields).flatMap(([name, values]) =>
      values.map((value, at) => `  ${(at === 0 ? name : '').padEnd(10)}${value}`),
    ),
    ...(showsCause && cause !== '' ? [`  Possible cause: ${cause}`] : []),
  ];
}
