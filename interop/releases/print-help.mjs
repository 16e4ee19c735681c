// node print-help.mjs <dist/main.js> <arguments> ...: runs a program once with each string of arguments, and prints the
// exit codes and outputs as JSON. Only its main module is evaluated again: a process for each would take seconds.
import { pathToFileURL } from 'node:url';

const [node, , main, ...commands] = process.argv;
const write = process.stdout.write.bind(process.stdout);
const results = [];
// Each run adds its handlers.
for (const emitter of [process, process.stdout, process.stderr]) emitter.setMaxListeners(0);
// The last statement of a main module either calls this or sets the code.
process.exit = (code = process.exitCode) => {
  process.exitCode = code;
};

for (const command of commands) {
  let output = '';
  process.stdout.write = (text) => {
    output += text;
    return true;
  };
  process.argv = [node, main, ...command.split(' ')];
  process.exitCode = undefined;
  await import(`${pathToFileURL(main)}?${results.length}`);
  results.push({ status: process.exitCode, output });
}
process.exitCode = 0;
write(JSON.stringify(results));
