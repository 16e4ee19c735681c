/** For the other `@ml` packages of the same version. These exports can change in any release. */

export { nodeInterfaces } from './node-interfaces.ts';
export { listenFault, listenOptions } from './node-listen.ts';
export type { Paths } from './sim/paths.ts';
export { certificateFaults } from './tcp/node-certificate-faults.ts';
export { hideSecret, PLAINTEXT, secretEntries } from './tls/secret.ts';
export { parseSecret } from './tls/secret-text.ts';
