const controller = new AbortController();

// Kubernetes and Docker send SIGTERM, PM2 sends SIGINT.
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => controller.abort());

/** Aborts when the process is told to stop, even while it is still starting. */
export const stopping: AbortSignal = controller.signal;
