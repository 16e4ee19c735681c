/** The sync message with which a console lists a worker's tasks: a request, or one page of the answer. K-86 */
import { ProtobufReader } from '@ml/wire';
import { append, markedWriter } from '../sync/messages.ts';

/** The number of the message's first field, which tells it from other sync messages. */
export const REPORT_FIELD = 15;

/** A task, as its worker reports it. Its texts come from another process: escape them. */
interface ReportedTask {
  readonly key: string;
  /** As in `tasks.list()`. A later release may add states. */
  readonly state: string;
  readonly failures: number;
  /** Empty if the task has not failed. */
  readonly lastError: string;
  /** Names of members. */
  readonly waitingFor: readonly string[];
}

interface TaskPlacement {
  readonly isBalanced: boolean;
  /** 0: no limit. */
  readonly maxTasks: number;
}

/** One call of `runPerKey()` on one instance. */
export interface TaskReport {
  readonly instance: string;
  /** The name of the `runPerKey()` call. It is the same on all instances that run the same program. */
  readonly call: string;
  /** The number of all keys, including those of other instances. */
  readonly keyCount: number;
  /** The options that decide where a key runs. Undefined from a worker of 0.11. */
  readonly placement?: TaskPlacement;
  readonly tasks: readonly ReportedTask[];
}

export interface ReportMessage {
  /** The same for all pages of one listing. */
  readonly ticket: number;
  /** From 0. */
  readonly page: number;
  /** The sender's name. */
  readonly from: string;
  /** In a request: the key of the ring. */
  readonly ring: string;
  /** At least 1 in an answer, and 0 in a request. */
  readonly pageCount: number;
  readonly reports: readonly TaskReport[];
}

export function encodeReportMessage(message: Partial<ReportMessage>): Uint8Array {
  const { ticket = 0, page = 0, from = '', ring = '', pageCount = 0, reports = [] } = message;
  const writer = markedWriter().int64(REPORT_FIELD, ticket, true);
  writer.int64(1, page).text(2, from).text(3, ring).int64(4, pageCount);
  const writeTask = ({ key, state, failures, lastError, waitingFor }: ReportedTask): void => {
    writer.text(1, key).text(2, state).int64(3, failures).text(4, lastError);
    for (const name of waitingFor) writer.text(5, name, true);
  };
  for (const { instance, call, keyCount, placement, tasks } of reports) {
    writer.message(5, () => {
      writer.text(1, instance).text(2, call).int64(3, keyCount);
      for (const task of tasks) writer.message(4, () => writeTask(task));
      if (placement !== undefined)
        writer.int64(5, Number(placement.isBalanced), true).int64(6, placement.maxTasks);
    });
  }
  return writer.finish();
}

/** @throws {WireError} */
export function decodeReportMessage(bytes: Uint8Array): ReportMessage {
  const reader = new ProtobufReader(bytes.subarray(1));
  const reports: TaskReport[] = [];
  const nextReport = (): TaskReport => reader.message(() => readReport(reader));
  let [ticket, page, from, ring, pageCount] = [0, 0, '', '', 0];
  while (reader.next()) {
    if (reader.field === REPORT_FIELD) ticket = reader.int64();
    else if (reader.field === 1) page = reader.uint32();
    else if (reader.field === 2) from = reader.text();
    else if (reader.field === 3) ring = reader.text();
    else if (reader.field === 4) pageCount = reader.uint32();
    else if (reader.field === 5) append(reports, nextReport());
    else reader.skip();
  }
  return { ticket, page, from, ring, pageCount, reports };
}

function readReport(reader: ProtobufReader): TaskReport {
  const tasks: ReportedTask[] = [];
  const nextTask = (): ReportedTask => reader.message(() => readTask(reader));
  let [instance, call, keyCount, maxTasks] = ['', '', 0, 0];
  let isBalanced: boolean | undefined;
  while (reader.next()) {
    if (reader.field === 1) instance = reader.text();
    else if (reader.field === 2) call = reader.text();
    else if (reader.field === 3) keyCount = reader.uint32();
    else if (reader.field === 4) append(tasks, nextTask());
    else if (reader.field === 5) isBalanced = reader.uint32() !== 0;
    else if (reader.field === 6) maxTasks = reader.int64();
    else reader.skip();
  }
  const report = { instance, call, keyCount, tasks };
  return isBalanced === undefined ? report : { ...report, placement: { isBalanced, maxTasks } };
}

function readTask(reader: ProtobufReader): ReportedTask {
  const waitingFor: string[] = [];
  let [key, state, failures, lastError] = ['', '', 0, ''];
  while (reader.next()) {
    if (reader.field === 1) key = reader.text();
    else if (reader.field === 2) state = reader.text();
    else if (reader.field === 3) failures = reader.uint32();
    else if (reader.field === 4) lastError = reader.text();
    else if (reader.field === 5) append(waitingFor, reader.text());
    else reader.skip();
  }
  return { key, state, failures, lastError, waitingFor };
}
