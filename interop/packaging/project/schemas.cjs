const protobuf = require('protobufjs');

const files = ['@ml/kv/proto/kv.proto', '@ml/ring/proto/ring.proto'];
const schema = protobuf.loadSync(files.map((file) => require.resolve(file)));
console.log(schema.lookupType('KeyValuePair').fullName, schema.lookupType('Desc').fullName);
