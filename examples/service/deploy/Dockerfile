# In the example's folder: npm run bundle && docker build --file deploy/Dockerfile --tag shop:1 dist
FROM node:26-slim
# The kernel drops a signal for process 1 until it has a handler. Under tini, Node is an ordinary process.
RUN apt-get update && apt-get install --yes --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
COPY service.mjs /app/service.mjs
RUN install --directory --owner=1000 /app/cache /data
# The image's user "node". Kubernetes can check runAsNonRoot only for a number.
USER 1000
# Caches the compiled code, which saves CPU time at each start. Without its secrets, the service ends after loading.
ENV NODE_COMPILE_CACHE=/app/cache
RUN node /app/service.mjs 2>&1 | grep CLUSTER_SECRET
ENTRYPOINT ["tini", "--"]
CMD ["node", "/app/service.mjs"]
