import type { Endpoint } from '../endpoint.ts';
import { counterBackupEndpoints } from './counter-backups.ts';
import { counterEndpoints } from './counters.ts';
import { ephemeralEndpoints } from './ephemeral.ts';
import { historyEndpoints } from './history.ts';
import { productEndpoint } from './product.ts';
import { ringEndpoints } from './ring.ts';
import { storeEndpoints } from './store.ts';
import { taskEndpoints } from './tasks.ts';
import { valueEndpoints } from './values.ts';

/** Everything below `/api/v1` but Pyroscope's own routes and the OpenAPI document, which is made of this list. */
export const endpoints: readonly Endpoint[] = [
  ...ringEndpoints,
  ...taskEndpoints,
  productEndpoint,
  ...historyEndpoints,
  ...storeEndpoints,
  ...valueEndpoints,
  ...ephemeralEndpoints,
  ...counterEndpoints,
  ...counterBackupEndpoints,
];
