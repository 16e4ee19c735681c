import type { Legacy } from '../peers/context.ts';
import { jobsBridge } from './jobs.ts';
import { KvMirror, mirrorCodec } from './maps.ts';
import { shardedBridge } from './sharded.ts';
import { SocketIoBridge } from './socket-io.ts';

/** Rolling upgrades from release f3c18ef. */
export const LEGACY: Legacy = {
  codecs: [mirrorCodec],
  bridges: {
    jobs: jobsBridge,
    maps: (target) => new KvMirror(target),
    sharded: shardedBridge,
    'socket.io': (target) => new SocketIoBridge(target),
  },
};
