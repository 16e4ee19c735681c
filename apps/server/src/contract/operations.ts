import {
  ignoreUnhealthyStrategy,
  Operation,
  quorumStrategy,
  type ReplicationStrategy,
  Write,
  WriteNoExtend,
} from '@ml/ring';
import type { RingOperation, RingStrategy } from './schema/cluster.ts';

/** The operations that the API names. */
export const OPERATIONS: Readonly<Record<RingOperation, Operation>> = {
  Write,
  WriteNoExtend,
  BlocksRead: Operation.of(['ACTIVE'], ['JOINING']),
};

/** The strategies that the API names. A list has no keys, so nothing asks its strategy. */
export const STRATEGIES: Readonly<Record<RingStrategy, ReplicationStrategy>> = {
  quorum: quorumStrategy,
  any: ignoreUnhealthyStrategy,
  list: ignoreUnhealthyStrategy,
};
