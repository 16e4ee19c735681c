// With CLUSTER_SECRET and SESSION_SECRET set: pm2 start deploy/pm2.config.cjs, and later pm2 reload shop
const { join } = require('node:path');

const INSTANCES = 3;
// Each worker takes the next free port from 7946. During a reload, old and new workers run side by side.
const seeds = Array.from({ length: 2 * INSTANCES }, (_, index) => `127.0.0.1:${7946 + index}`);

const DATA_FILE = process.env.DATA_FILE ?? join(__dirname, '../data/cluster.db');

module.exports = {
  apps: [
    {
      name: 'shop',
      script: join(__dirname, '../dist/service.mjs'),
      // The workers share one HTTP port. With ownerRouter, each must also listen on a port of its own.
      exec_mode: 'cluster',
      instances: INSTANCES,
      env: { CLUSTER_HOST: '127.0.0.1', JOIN: seeds.join(','), DATA_FILE },
      // An old worker stops only when its successor has joined, and then gets the 25 s of shutdown().
      wait_ready: true,
      listen_timeout: 60_000,
      kill_timeout: 30_000,
    },
  ],
};
