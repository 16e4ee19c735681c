const path = require('node:path');
const app = require('fastify')();

app.register(require('@fastify/static'), { root: path.join(__dirname, 'public') });
app.listen({ port: process.env.PORT, host: '0.0.0.0' });
