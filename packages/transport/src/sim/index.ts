export type { LatencySampler, LinkFaults } from './link.ts';
export type { Cut } from './partitions.ts';
export type { PathsOptions } from './paths.ts';
export { SimNetwork, type SimNetworkOptions } from './sim-network.ts';
export type { Traffic } from './traffic.ts';
