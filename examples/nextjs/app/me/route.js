import { currentUser } from '../../lib/session.js';

export async function GET() {
  return new Response(`${(await currentUser()) ?? 'nobody'}\n`);
}
