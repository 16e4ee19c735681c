# In the example's folder: npm run bundle && docker build --file deploy/Dockerfile --tag consumer:1 dist
FROM node:26-slim
# The kernel drops a signal for process 1 until it has a handler. Under tini, Node is an ordinary process.
RUN apt-get update && apt-get install --yes --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
COPY consumer.mjs /app/consumer.mjs
USER 1000
ENTRYPOINT ["tini", "--", "node", "/app/consumer.mjs"]
