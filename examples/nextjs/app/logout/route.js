import { logOut } from '../../lib/session.js';

export async function POST() {
  await logOut();
  return new Response('goodbye\n');
}
