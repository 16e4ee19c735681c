export { seedIps } from './join/advertise.ts';
export { listenToJoin } from './join/node-listen.ts';
export { joinFault } from './join/validate.ts';
export { type JoinMemberlistOptions, joinMemberlist } from './node-join-memberlist.ts';
