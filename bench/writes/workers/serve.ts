/** Calls the exports of the file that is named as the argument, as the parent process asks. */
const calls = await import(`./${process.argv[2]}.ts`);

process.on('message', async ([name, ...args]: [string, ...unknown[]]) => {
  process.send?.({ result: await calls[name](...args) });
});
process.on('disconnect', () => process.exit());
