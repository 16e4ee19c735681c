/** Values whose JSON changes when it is parsed and written anew, and what a reader gets. */
export const RESPELLED_VALUES = [
  { name: 'raw JSON', value: { ids: [JSON.rawJSON('1e3')] }, decoded: { ids: [1000] } },
  {
    name: 'raw JSON that toJSON() returns for its key',
    value: { n: { toJSON: (key) => (key === 'n' ? JSON.rawJSON('1.0') : 1) } },
    decoded: { n: 1 },
  },
  {
    name: 'an object that keeps its integer keys in insertion order',
    value: [new Proxy({ 1: 'b', 2: 'a' }, { ownKeys: () => ['2', '1'] })],
    decoded: [{ 1: 'b', 2: 'a' }],
  },
];
