import { loadTagged } from '../../lib/source.js';

export const dynamic = 'force-static';

export async function GET() {
  return new Response(`<p>${await loadTagged('handler')}</p>`);
}
