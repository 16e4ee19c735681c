export type { LatencySampler, LinkFaults } from './link.ts';
export { SimNetwork, type SimNetworkOptions } from './sim-network.ts';
export type { Traffic } from './traffic.ts';
