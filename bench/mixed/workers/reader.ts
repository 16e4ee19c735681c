/** reader SEED [TLS]: a `joinKv` member that follows the ring. Every 5 s it prints how many instances are healthy. */
import { joinKv } from '@ml/kv/node';
import { joinRing, Read, ringCodec } from '@ml/ring';

const [join, tls] = process.argv.slice(2);
const kv = await joinKv({
  host: '127.0.0.1',
  port: 0,
  join,
  codecs: [ringCodec],
  ...(tls && { tls: JSON.parse(tls) }),
});
const { ring } = await joinRing({
  kv,
  name: 'bench',
  key: 'collectors/ring',
  mode: 'observer',
  config: { heartbeatTimeoutMs: 60_000 },
});
setInterval(() => {
  const healthy = ring.desc.size > 0 ? ring.getAllHealthy(Read).instances.length : 0;
  console.log(JSON.stringify({ healthy }));
}, 5000);
