/** Without CLUSTER, this is a stock Next.js site. */
export async function register() {
  if (process.env.NEXT_RUNTIME === 'nodejs' && process.env.CLUSTER) {
    const { joinCluster } = await import('@ml/cluster');
    const { shareRevalidations } = await import('@ml/cluster/next');
    await shareRevalidations(await joinCluster(JSON.parse(process.env.CLUSTER)));
  }
}
