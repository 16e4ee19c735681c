import { NextResponse } from 'next/server';

export function middleware({ nextUrl }) {
  if (nextUrl.pathname === '/private') return new Response('<p>log in</p>', { status: 401 });
  if (nextUrl.pathname !== '/rewritten') return NextResponse.next();
  const url = nextUrl.clone();
  url.pathname = '/static/tag';
  return NextResponse.rewrite(url);
}
