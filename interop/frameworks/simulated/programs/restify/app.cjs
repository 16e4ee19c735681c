const server = require('restify').createServer();
server.get('/hello/:name', (request, response, next) => {
  response.send({ hello: request.params.name });
  next();
});
server.listen(process.env.PORT);
