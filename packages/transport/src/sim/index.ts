export { SimNetwork } from '../legacy/sim.ts';
export type { LatencySampler, LinkFaults } from './link.ts';
export type { SimNetworkOptions } from './sim-network.ts';
export type { Traffic } from './traffic.ts';
