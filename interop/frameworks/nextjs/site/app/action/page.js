import { updateTag } from 'next/cache';
import { loadTagged } from '../../lib/source.js';

export default async function Action() {
  async function update() {
    'use server';
    await updateTag('action');
  }
  return (
    <form action={update}>
      <p>{await loadTagged('action')}</p>
    </form>
  );
}
