/** Next.js calls this once in each runtime, and holds requests back until it has ended. */
export async function register() {
  if (process.env.NEXT_RUNTIME === 'nodejs') await (await import('./lib/cluster.js')).start();
}
