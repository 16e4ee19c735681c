/** For the other `@ml` packages of the same version. It can change in any release. */

export { changedFlags } from './compare.ts';
export { parseDuration } from './duration.ts';
export { type ParsedFlags, parseFlags, rejoinFlags } from './flags.ts';
export { defaultsOf, resolveConfig } from './load.ts';
export { orAuto } from './or-auto.ts';
export { quoteAddresses } from './quote-addresses.ts';
export { describeOptions, renderDefaultYaml, renderReference, renderYaml } from './reference.ts';
export { type SyntaxFault, syntaxFaults } from './syntax-faults.ts';
