/** Starts two members, which share a value and exchange a request. Resolves to "Hello Ada". */
exports.greet = async (joinCluster) => {
  const listen = { host: '127.0.0.1', port: 0 };
  const a = await joinCluster({ name: 'a', ...listen });
  const b = await joinCluster({ name: 'b', join: a.address, ...listen });
  try {
    a.handle('greet', ({ word, name }) => `${word} ${name}`);
    await b.ready();
    await a.map('words').set('en', { word: 'Hello' });
    for await (const words of b.map('words').watch()) if (words.has('en')) break;
    return await b.request(a.self, 'greet', { ...(await b.map('words').get('en')), name: 'Ada' });
  } finally {
    await b.close();
    await a[Symbol.asyncDispose]();
  }
};
