# From the root of the repository:
#   docker build --file deploy/Dockerfile --tag ml-server:0.12.0 --build-arg ML_BUILD_REVISION=$(git rev-parse --short=12 HEAD) .
# A server with -values.file-path needs ML_CLUSTER_SECRET, and clients at a published port -server.admin-token-file.
# For the simulator, add --target sim and use the tag ml-sim:0.12.0. No registry has these images: push them to your own.
FROM node:26-bookworm-slim AS base
# The kernel drops a signal for process 1 until it has a handler. Under tini, Node is an ordinary process.
RUN apt-get update && apt-get install --yes --no-install-recommends tini && rm -rf /var/lib/apt/lists/*

FROM base AS build
ARG ML_BUILD_REVISION
ARG ML_BUILD_BRANCH
WORKDIR /source
COPY . .
RUN npx --yes pnpm@12 install --frozen-lockfile
RUN npx --yes pnpm@12 exec turbo run build stamp --filter=@ml/server... --filter=@ml/sim... --output-logs=errors-only
RUN npx --yes pnpm@12 --filter=@ml/server deploy --legacy --prod /out/server
RUN npx --yes pnpm@12 --filter=@ml/sim deploy --legacy --prod /out/sim
RUN install --mode=755 /out/server/bin/ml-server.js /out/server/bin/ml-server
RUN install --mode=755 /out/sim/bin/ml-sim.js /out/sim/bin/ml-sim

FROM base AS sim
ARG ML_BUILD_REVISION
ENV ML_BUILD_REVISION=$ML_BUILD_REVISION PATH=/app/bin:$PATH
COPY --from=build /out/sim /app
USER 1000
ENTRYPOINT ["tini", "--", "ml-sim"]

FROM base AS server
# By default V8 lets its young generation grow to over 50 MiB, which makes the server no faster.
ENV PATH=/app/bin:$PATH NODE_OPTIONS=--max-semi-space-size=4
COPY --from=build /out/server /app
# For -values.file-path. A named volume that is mounted here takes this folder's owner and mode.
# A user id that the platform assigns is in the group 0.
RUN install --directory --owner=1000 --group=0 --mode=770 /var/lib/ml-server
USER 1000
EXPOSE 4040 7946
ENTRYPOINT ["tini", "--", "ml-server"]
