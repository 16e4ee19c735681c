// A member that writes 300 items: store-writer.mjs <name> [seed ...]. Prints its address, then all items after each change.
import { jsonLww, LwwMap } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { z } from 'zod';

const [name, ...join] = process.argv.slice(2);
// The deploy that upgrades the packages also adds a field.
const hasBurst = !name.startsWith('old');
const codec = jsonLww(
  'limits',
  z.object({ rate: z.number(), ...(hasBurst && { burst: z.number().optional() }) }),
);
const gossip = { pushPullIntervalMs: 1000 };
const kv = await joinKv({ name, join, gossip, host: '127.0.0.1', port: 0, codecs: [codec] });
const client = kv.client(codec);
for (let rate = 0; rate <= 300; rate += 1) {
  const value = { rate, ...(hasBurst && { burst: 1 }) };
  await client.cas('limits', (map = new LwwMap()) => map.set(`${name}/${rate}`, value, Date.now()));
}
await client.cas('limits', (map) => map.delete(`${name}/300`));
process.once('SIGTERM', () => kv.leave({ strict: true }).then(() => kv.close()));
console.log(JSON.stringify(kv.identity.addr));
for await (const map of client.watchKey('limits'))
  console.log(JSON.stringify(Object.fromEntries(map.entries())));
