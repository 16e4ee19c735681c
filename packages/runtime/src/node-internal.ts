/** As `/internal`, for the parts that need Node. */

export { replaceFile, synced, syncObstacle } from './node-files.ts';
export { endWithReader } from './node-output.ts';
