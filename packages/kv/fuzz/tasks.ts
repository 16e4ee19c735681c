import { assert, MlError } from '@ml/runtime';
import { decodeHandoverMessage, encodeHandoverMessage } from '../src/tasks/handover-messages.ts';
import { decodeReportMessage, encodeReportMessage } from '../src/tasks/report-messages.ts';

const peer = { name: 'a', addr: '[::1]:7946', incarnation: 2 };
const task = { key: 'k', state: 'waiting', failures: 1, lastError: 'Error', waitingFor: ['b'] };
const handover = {
  from: peer,
  isNew: true,
  newcomers: [peer],
  leavers: [peer],
  questions: [
    { ticket: 1, key: 'k', checkpointKey: 'offsets/k', checkpointVersion: 7, pausedMs: 9 },
  ],
  answers: [{ ticket: 2, isHeld: true, checkpoint: Uint8Array.of(1, 2), hasStoodIn: true }],
};

export const taskSeeds: readonly Uint8Array[] = [
  ...encodeHandoverMessage(handover, 1400),
  encodeReportMessage({ ticket: 1, page: 1, from: 'a', ring: 'r' }),
  encodeReportMessage({
    pageCount: 1,
    reports: [{ instance: 'a', call: '', keyCount: 3, tasks: [task] }],
  }),
];

/** Any bytes are an error of ours, or a message about tasks that survives being encoded again. */
export function fuzzTasks(bytes: Uint8Array): void {
  checkRoundTrip(bytes, decodeReportMessage, encodeReportMessage);
  checkRoundTrip(bytes, decodeHandoverMessage, (one) => encodeHandoverMessage(one, Infinity)[0]);
}

function checkRoundTrip<T>(
  bytes: Uint8Array,
  decode: (bytes: Uint8Array) => T,
  encode: (message: T) => Uint8Array | undefined,
): void {
  let message: T;
  try {
    message = decode(new Uint8Array(bytes));
  } catch (error) {
    if (MlError.is(error, 'ML_WIRE')) return;
    throw error;
  }
  const again = decode(encode(message) ?? new Uint8Array(0));
  assert(JSON.stringify(again) === JSON.stringify(message), 'a message survives its encoding');
}
