import { createServer } from 'node:http';
import { createSchema, createYoga } from 'graphql-yoga';

const schema = createSchema({
  typeDefs: 'type Query { hello(name: String!): String }',
  resolvers: { Query: { hello: (_, { name }) => `Hello ${name}` } },
});
createServer(createYoga({ schema })).listen(process.env.PORT);
