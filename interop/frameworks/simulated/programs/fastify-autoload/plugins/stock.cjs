module.exports = require('fastify-plugin')(async (app) => app.decorate('stock', { fish: 7 }));
