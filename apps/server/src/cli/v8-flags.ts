/** Trades a little CPU time for memory, which a sidecar or an observer takes in every pod. */
export function keepMemorySmall(): void {
  // By default V8 lets the heap grow to four times the live data before it collects.
  setFlag('--heap-growing-percent=30');
}

/** V8 optimises the WebAssembly of fetch's HTTP parser within the first responses, which takes up to 100 ms of CPU time and 30 MiB. */
export function skipOptimisingFetch(): void {
  // This loads fetch.
  new Headers();
  setFlag('--wasm-tiering-budget=2000000000');
}

/** Load modules first: a changed flag invalidates the code cache of Node's own. */
function setFlag(flag: string): void {
  // A V8 that lacks the flag would print an error.
  if (Number.parseInt(process.versions.node, 10) > 26 || 'bun' in process.versions) return;
  process.getBuiltinModule('node:v8').setFlagsFromString(flag);
}
