const Hapi = require('@hapi/hapi');

const server = Hapi.server({ port: process.env.PORT, host: '0.0.0.0' });
server.route({ method: 'GET', path: '/hello/{name}', handler: ({ params }) => `Hello ${params.name}` });
server.route({ method: 'POST', path: '/echo', handler: ({ payload }) => payload });
server.start();
