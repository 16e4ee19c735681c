import { setTimeout as sleep } from 'node:timers/promises';

/** Stands for the work of a night. */
export async function backUp({ date }: { readonly date: Date }): Promise<void> {
  const due = date.toISOString();
  console.log(`started ${due}`);
  await sleep(600);
  console.log(`finished ${due}`);
}
