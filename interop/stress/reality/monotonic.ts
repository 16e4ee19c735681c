/** The monotonic clock of the machine, in milliseconds. All processes and network namespaces share it. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
