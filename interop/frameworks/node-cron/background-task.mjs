/** A background task of node-cron that never ends. */
export const task = () => new Promise(() => {});
