const { createServer } = require('node:http');
const { ServiceBroker } = require('moleculer');

const { NODE_ID, PEERS, PORT } = process.env;
const broker = new ServiceBroker({
  nodeID: NODE_ID,
  transporter: { type: 'TCP', options: { udpDiscovery: false, gossipPeriod: 0.2, urls: PEERS.split(',') } },
});
if (NODE_ID === 'n1') {
  broker.createService({
    name: 'math',
    actions: { add: ({ params }) => ({ sum: params.a + params.b, by: broker.nodeID }) },
  });
}
broker.start().then(() => {
  createServer(async (_req, res) => {
    await broker.waitForServices('math', 0, 100);
    res.end(JSON.stringify(await broker.call('math.add', { a: 5, b: 3 })));
  }).listen(PORT);
});
