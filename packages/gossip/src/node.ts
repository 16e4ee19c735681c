export { joinFault } from './join-fault.ts';
export { type JoinMemberlistOptions, joinMemberlist } from './node-join-memberlist.ts';
export { listenToJoin } from './node-listen-to-join.ts';
export { seedIps } from './seeds.ts';
