import 'reflect-metadata';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { throttlerStorage } from '@ml/cluster/nestjs-throttler';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ThrottlerModule } from '@nestjs/throttler';
import session from 'express-session';
import { PRICES, ShopController } from './shop-controller.ts';

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;
const { SESSION_SECRET = 'for this example only: set SESSION_SECRET' } = process.env;

const cluster = await joinCluster({
  label: 'nestjs',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
});
const prices = cluster.shardedMap<number>('prices', { evict: true, backups: 0 });
cluster.once().every('report', 5000, () => console.log(`report at ${new Date().toISOString()}`));

@Module({
  imports: [
    ThrottlerModule.forRoot({
      throttlers: [{ ttl: 60_000, limit: 5 }],
      storage: throttlerStorage(cluster),
    }),
  ],
  controllers: [ShopController],
  providers: [{ provide: PRICES, useValue: prices }],
})
class ShopModule {}

const app = await NestFactory.create(ShopModule, { logger: ['error', 'warn'] });
app.use(
  session({
    secret: SESSION_SECRET,
    store: sessionStore(cluster),
    resave: false,
    saveUninitialized: false,
    cookie: { secure: 'auto', sameSite: 'lax', maxAge: 3_600_000 },
  }),
);

// Instead of `enableShutdownHooks()`, which destroys the modules while requests and jobs still use them.
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server: app.getHttpServer() });
    await app.close();
    process.exit();
  });
}

await cluster.ready();
await app.listen(Number(PORT), '127.0.0.1');
console.log(`serves ${await app.getUrl()}`);
