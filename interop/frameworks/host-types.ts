// Never run: `pnpm typecheck` compiles it with `exactOptionalPropertyTypes`. `nextjs/types.mts` does the same for Next.js.
import type limit11 from '@fastify/rate-limit';
import type limit10 from '@fastify/rate-limit-10';
import type { FastifySessionOptions } from '@fastify/session';
import type * as ml from '@ml/cluster';
import { type SessionStoreOptions, sessionStore } from '@ml/cluster/express-session';
import { fastifyRateLimitStore } from '@ml/cluster/fastify-rate-limit';
import type { OwnerRouterOptions } from '@ml/cluster/http';
import { type KeyvStoreOptions, keyvStore } from '@ml/cluster/keyv';
import { throttlerStorage } from '@ml/cluster/nestjs-throttler';
import { type PostgresStoreOptions, postgresStore } from '@ml/cluster/postgres';
import { type RateLimitStoreOptions, rateLimitStore } from '@ml/cluster/rate-limit';
import { type SocketIoAdapterOptions, socketIoAdapter } from '@ml/cluster/socket.io';
import type { CreateDnsProviderOptions } from '@ml/dns-discovery/node';
import type { JoinMemberlistOptions } from '@ml/gossip/node';
import type { JoinKvOptions } from '@ml/kv/node';
import { exposition, promRegisterer } from '@ml/metrics/prom';
import type { JoinRingOptions } from '@ml/ring';
import type { LogOption, ReadyOptions } from '@ml/runtime';
import type { LoggerService } from '@nestjs/common';
import type { ThrottlerStorage as Throttler68 } from '@nestjs/throttler';
import type { ThrottlerStorage as Throttler60 } from '@nestjs/throttler-6.0';
import type { Registry } from '@prometheus-io/client';
import type { ConsolaInstance } from 'consola';
import { rateLimit as limit8 } from 'express-rate-limit';
import { rateLimit as limit7 } from 'express-rate-limit-7';
import Keyv56 from 'keyv';
import Keyv55 from 'keyv-5.5';
import Keyv6 from 'keyv-6';
import { Pool } from 'pg';
import type { Registry as PromClientRegistry } from 'prom-client';
import { Server } from 'socket.io';
import type { Logger as Winston } from 'winston';

declare const cluster: ml.Cluster;

sessionStore(cluster) satisfies FastifySessionOptions['store'];
fastifyRateLimitStore(cluster) satisfies limit10.RateLimitPluginOptions['store'];
fastifyRateLimitStore(cluster) satisfies limit11.RateLimitPluginOptions['store'];
throttlerStorage(cluster) satisfies Throttler60 & Throttler68;
limit7({ store: rateLimitStore(cluster) });
limit8({ store: rateLimitStore(cluster) });
new Keyv55({ store: keyvStore(cluster) });
new Keyv56({ store: keyvStore(cluster) });
new Keyv6({ store: keyvStore(cluster) });
new Server({ adapter: socketIoAdapter(cluster) });
postgresStore(new Pool());

/** The options that refuse `undefined`, as in `join: process.env.JOIN`. The compiler's error names them. */
type Refusing<Options> = Options extends unknown
  ? {
      [Name in keyof Options]-?: object extends Pick<Options, Name>
        ? Record<Name, undefined> extends Pick<Options, Name>
          ? never
          : Name
        : never;
    }[keyof Options]
  : never;

declare const refusing: Refusing<
  | ml.DrainOptions
  | ml.EveryOptions
  | ml.JoinClusterOptions
  | ml.LeaveOptions
  | ml.LockOptions
  | ml.LocksOptions
  | ml.MapSetOptions
  | ml.OnceOptions
  | ml.PersistOptions
  | ml.RequestOptions
  | ml.ShardedMapOptions
  | ml.ShardedUpdateOptions
  | ml.ShutdownOptions
  | NonNullable<ml.JoinClusterOptions['maps' | 'memory' | 'gossip' | 'kv' | 'tls']>
  | NonNullable<Parameters<ml.ShardedMap<number>['increment']>[1]>
  | NonNullable<Parameters<ml.ShardedMap<number>['set']>[2]>
  | NonNullable<Parameters<ml.Cluster['events']>[0]>
  | NonNullable<JoinRingOptions['instance' | 'config']>
  | CreateDnsProviderOptions
  | JoinKvOptions
  | JoinMemberlistOptions
  | JoinRingOptions
  | KeyvStoreOptions
  | OwnerRouterOptions
  | ReadyOptions
  | PostgresStoreOptions
  | RateLimitStoreOptions
  | SessionStoreOptions
  | SocketIoAdapterOptions
>;
refusing satisfies never;

declare const hostLogger: Winston | ConsolaInstance | LoggerService;
hostLogger satisfies LogOption;

declare const hostRegistry: Registry | PromClientRegistry;
promRegisterer(hostRegistry);
void exposition(hostRegistry);
