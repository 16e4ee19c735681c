import { scrypt } from 'node:crypto';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { jwtVerify, SignJWT } from 'jose';

const key = await promisify(scrypt)('password', 'salt', 32);
createServer(async (_req, res) => {
  const token = await new SignJWT({ user: 'ada' }).setProtectedHeader({ alg: 'HS256' }).sign(key);
  res.end(JSON.stringify([token, (await jwtVerify(token, key)).payload]));
}).listen(process.env.PORT);
