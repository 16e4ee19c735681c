import { joinKv } from '@ml/kv/node';

const { CLUSTER_SECRET: secret, JOIN: join = 'dns+app.internal:7946' } = process.env;
export const kv = await joinKv({ join, secret });
process.once('SIGTERM', () => void kv.shutdown().then(() => process.exit()));
