import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';
import type { SyncParts } from '../sync/parts.ts';
import { understandsSync } from '../sync/protocol.ts';
import {
  decodeReportMessage,
  encodeReportMessage,
  type ReportMessage,
  type TaskReport,
} from './report-messages.ts';
import type { TaskSender } from './sender.ts';

const TASKS_PER_PAGE = 500;
/** A worker with more pages than this is treated as if it did not answer. */
const MAX_PAGES = 400;
const REPEAT_MS = 500;
const REQUESTS_PER_PAGE = 4;
/** The most listings that are kept at one time, to answer the requests for their further pages. */
const MAX_SNAPSHOTS = 8;

interface Source {
  readonly ring: string;
  readonly report: () => TaskReport;
}

/** Tells other members what tasks this one has, and asks them for theirs. Nothing is sent unless somebody asks. K-86 */
export class TaskReports implements Disposable {
  readonly #runtime: Runtime;
  readonly #parts: Pick<SyncParts, 'memberlist'>;
  readonly #sender: TaskSender;
  readonly #sources = new Set<Source>();
  /**
   * The pages of each listing that another member is fetching, by ticket. All pages are made at the first request, so
   * no task is missed or listed twice if the tasks change between requests.
   */
  readonly #snapshots = new BoundedMap<number, readonly TaskReport[]>(MAX_SNAPSHOTS);
  /** By ticket and page. */
  readonly #requests = new Map<string, (answer: ReportMessage | undefined) => void>();

  constructor(runtime: Runtime, parts: Pick<SyncParts, 'memberlist'>, sender: TaskSender) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#sender = sender;
  }

  publish(ring: string, report: () => TaskReport): Disposable {
    const source = { ring, report };
    this.#sources.add(source);
    return { [Symbol.dispose]: () => void this.#sources.delete(source) };
  }

  async list(member: Member, ring: string): Promise<readonly TaskReport[] | undefined> {
    const self = this.#parts.memberlist?.self;
    if (member.name === self?.name) return this.#own(ring);
    if (self === undefined || !understandsSync(self) || !understandsSync(member)) return undefined;
    const ticket = this.#runtime.random.int(2 ** 32);
    const calls = new Map<string, TaskReport>();
    for (let page = 0; ; page += 1) {
      const answer = await this.#request(member, { ticket, page, ring, from: self.name });
      // Checks who has answered: a crashed member stays listed for a while, and a new process may have its address.
      if (answer?.from !== member.name || answer.pageCount > MAX_PAGES) return undefined;
      for (const report of answer.reports) {
        const id = JSON.stringify([report.instance, report.call]);
        calls.set(id, { ...report, tasks: (calls.get(id)?.tasks ?? []).concat(report.tasks) });
      }
      if (page + 1 >= answer.pageCount) return [...calls.values()];
    }
  }

  /** @throws {WireError} */
  receive(bytes: Uint8Array): void {
    const message = decodeReportMessage(bytes);
    if (message.pageCount === 0) this.#answer(message);
    else this.#requests.get(`${message.ticket}/${message.page}`)?.(message);
  }

  [Symbol.dispose](): void {
    for (const end of this.#requests.values()) end(undefined);
  }

  #own(ring: string): readonly TaskReport[] {
    return [...this.#sources].filter((one) => one.ring === ring).map(({ report }) => report());
  }

  #request(to: Member, request: Partial<ReportMessage>): Promise<ReportMessage | undefined> {
    const id = `${request.ticket}/${request.page}`;
    let sent = 0;
    return new Promise((resolve) => {
      const end = (answer: ReportMessage | undefined): void => {
        timer[Symbol.dispose]();
        this.#requests.delete(id);
        resolve(answer);
      };
      const send = (): void => {
        sent += 1;
        if (sent > REQUESTS_PER_PAGE || this.#parts.memberlist?.closed.aborted) end(undefined);
        else void this.#sender.send(to, encodeReportMessage(request));
      };
      const timer = this.#runtime.timers.every(REPEAT_MS, send);
      this.#requests.set(id, end);
      send();
    });
  }

  #answer({ ticket, page, from, ring }: ReportMessage): void {
    const memberlist = this.#parts.memberlist;
    const to = memberlist?.member(from);
    if (memberlist === undefined || to === undefined) return;
    if (page > 0 && !this.#snapshots.has(ticket)) return;
    const pages = this.#snapshots.get(ticket) ?? this.#own(ring).flatMap(pagesOf);
    if (pages.length > 1) this.#snapshots.set(ticket, pages);
    const [pageCount, reports] = [Math.max(1, pages.length), pages.slice(page, page + 1)];
    const answer = { ticket, page, from: memberlist.self.name, pageCount, reports };
    void this.#sender.send(to, encodeReportMessage(answer));
  }
}

/**
 * Splits a report into pages. A `runPerKey()` call without tasks gets one page too, which shows that the member is a
 * worker.
 */
function pagesOf(report: TaskReport): readonly TaskReport[] {
  const length = Math.max(1, Math.ceil(report.tasks.length / TASKS_PER_PAGE));
  return Array.from({ length }, (_, at) => ({
    ...report,
    tasks: report.tasks.slice(at * TASKS_PER_PAGE, (at + 1) * TASKS_PER_PAGE),
  }));
}
