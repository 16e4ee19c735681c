/**
 * One instance of a ring: `joining.js INDEX SIZE VALUES BYTES`. The first writes the values, and changes one twice a second.
 * The one after the first SIZE joins by DNS. Once ready, each prints the milliseconds of CPU time that its start took.
 */
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import { writeValues } from './values.ts';

const [index = 0, size = 0, count = 0, bytes = 0] = process.argv.slice(2).map(Number);
const ips = Array.from({ length: size + 1 }, (_, at) => `127.0.0.${at + 1}`);
const resolver = { lookupAddresses: async () => ips, lookupSrv: async () => [] };
const join = index === size ? 'dns+workers:7946' : ips[0];

const before = process.cpuUsage();
const kv = await joinKv({ name: `m${index}`, host: ips[index], join, resolver, log: false });
await (await joinRing({ kv, name: 'workers' })).ready();
if (index === 0) {
  await writeValues(kv, count, bytes);
  setInterval(() => kv.values().set('checkpoint', Date.now()), 500);
}
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify((user + system) / 1000));
