/** Jobs that are due each second. */
export const JOBS: readonly string[] = ['a', 'b', 'c', 'd', 'e'];

/** The option `leaseMs` with a store. */
export const STORE_LEASE_MS = 3000;

/** What a process with jobs prints when a run begins or ends. */
export interface RunLine {
  readonly type: 'start' | 'end';
  readonly job: string;
  /** When the job was due, and when this happened. Unix milliseconds. */
  readonly due: number;
  readonly at: number;
  readonly token?: number | undefined;
}
