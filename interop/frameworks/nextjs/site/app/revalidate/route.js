import { revalidatePath, revalidateTag } from 'next/cache';

export function POST({ nextUrl }) {
  const { tag, profile = { expire: 0 }, path, type } = Object.fromEntries(nextUrl.searchParams);
  if (tag) revalidateTag(tag, profile);
  else revalidatePath(path, type);
  return new Response();
}
