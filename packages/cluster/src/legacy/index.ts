import type { Legacy } from '../peers/context.ts';
import { jobsBridge } from './jobs.ts';
import { KvMirror, mirrorCodec } from './maps.ts';
import { shardedBridge } from './sharded-version-3.ts';
import { SocketIoBridge } from './socket-io.ts';

/** Rolling upgrades from releases f3c18ef, 5e3f288d and 0.1.0. */
export const LEGACY: Legacy = {
  codecs: [mirrorCodec],
  bridges: {
    jobs: jobsBridge,
    maps: (target) => new KvMirror(target),
    sharded: shardedBridge,
    'socket.io': (target) => new SocketIoBridge(target),
  },
};
