// Every replica that owns the key logs each tenth second. That is no lock, so a partition gives duplicates.
import { joinCluster } from '@ml/cluster';

const cluster = await joinCluster({
  secret: 'plaintext',
  join: 'dns+app.internal:7946',
  log: false,
});
console.log(`version ${process.env.VERSION}`);
setInterval(() => {
  const second = Math.floor(Date.now() / 1000);
  if (second % 10 === 5 && cluster.isMine('tick')) console.log(`tick ${second}`);
}, 1000);
if (process.env.CRASH) setTimeout(() => JSON.parse('{'), 3000);
