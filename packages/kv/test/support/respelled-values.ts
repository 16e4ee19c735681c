/** Values whose JSON changes when it is parsed and written anew, and what a reader gets. */
export const RESPELLED_VALUES = [
  { name: 'raw JSON', value: { ids: [JSON.rawJSON('1e3')] }, decoded: { ids: [1000] } },
  {
    name: 'an object that keeps its integer keys in insertion order',
    value: [new Proxy({ 1: 'b', 2: 'a' }, { ownKeys: () => ['2', '1'] })],
    decoded: [{ 1: 'b', 2: 'a' }],
  },
];
