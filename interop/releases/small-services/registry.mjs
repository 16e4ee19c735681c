import { kv } from '../../../examples/small-services/src/member.ts';

const [services, tokens] = [kv.values({ prefix: 'services/' }), kv.values({ prefix: 'tokens/' })];
const isLive = (entry) => entry?.until > Date.now();

const url = `http://${kv.identity.id}:8080`;
const register = () => services.set(`api/${kv.name}`, { url, until: Date.now() + 15_000 });
await register();
setInterval(() => register().catch(console.error), 5000);

export const lookUp = async (service) =>
  (await services.list(`${service}/`)).flatMap(({ value }) => (isLive(value) ? value.url : []));
export const issue = (token, user) => tokens.set(token, { user, until: Date.now() + 60_000 });
export const revoke = (token) => tokens.delete(token);
export const userOf = async (token) => [await tokens.get(token)].find(isLive)?.user;
