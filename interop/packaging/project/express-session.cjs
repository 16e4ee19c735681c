const { joinCluster } = require('@ml/cluster');
const { sessionStore } = require('@ml/cluster/express-session');
const { Store } = require('express-session');

void joinCluster({ host: '127.0.0.1', port: 0, log: false }).then((cluster) => {
  console.log(sessionStore(cluster) instanceof Store);
  return cluster.close();
});
