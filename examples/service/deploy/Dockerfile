# In the example's folder: npm run bundle && docker build --file deploy/Dockerfile --tag shop:1 dist
FROM node:24-slim
COPY service.mjs /app/service.mjs
USER node
# Without a shell in between, the process gets SIGTERM.
CMD ["node", "/app/service.mjs"]
